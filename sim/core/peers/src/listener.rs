//! The socket on which a process waits for the others.

use std::io;
use std::net::{Ipv4Addr, Ipv6Addr, SocketAddr, TcpListener};

use socket2::{Domain, Socket, Type};

/// How many connections may wait to be accepted: as many as with [`TcpListener::bind`].
const BACKLOG: i32 = 128;

/// Listens on `address`, whose port is `port`: on this address alone if it is a number, otherwise
/// on all, since the own name of a machine often stands for an address that others cannot reach.
pub fn listen(address: &str, port: u16) -> io::Result<TcpListener> {
    match address.parse() {
        Ok(address) => bind(address),
        Err(_) => bind_either(Ipv6Addr::UNSPECIFIED, Ipv4Addr::UNSPECIFIED, port),
    }
}

/// Listens on `ipv6`, or on `ipv4` if that fails, as it does on a machine without IPv6.
fn bind_either(ipv6: Ipv6Addr, ipv4: Ipv4Addr, port: u16) -> io::Result<TcpListener> {
    bind((ipv6, port).into()).or_else(|_| bind((ipv4, port).into()))
}

/// As [`TcpListener::bind`], but an IPv6 socket is dual-stack: it accepts IPv4 as well.
fn bind(address: SocketAddr) -> io::Result<TcpListener> {
    let socket = Socket::new(Domain::for_address(address), Type::STREAM, None)?;
    if address.is_ipv6() {
        // The default is IPv6 alone on Windows, and on Linux with `net.ipv6.bindv6only`.
        socket.set_only_v6(false)?;
    }
    // The next run may take the port while connections of this one linger. Windows allows that
    // anyway, and there the option would let two processes listen on one port.
    if cfg!(not(windows)) {
        socket.set_reuse_address(true)?;
    }
    socket.bind(&address.into())?;
    socket.listen(BACKLOG)?;
    Ok(socket.into())
}

#[cfg(test)]
mod tests {
    use std::io::Read;
    use std::net::TcpStream;

    use super::*;

    const LOOPBACK: Ipv4Addr = Ipv4Addr::LOCALHOST;

    #[test]
    fn an_ipv6_socket_accepts_ipv4() {
        if TcpListener::bind((Ipv6Addr::LOCALHOST, 0)).is_err() {
            // This machine has no IPv6.
            return;
        }
        // Unlike `[::]`, this address is closed to other machines. It needs a dual stack as well.
        let listener = bind_either(LOOPBACK.to_ipv6_mapped(), LOOPBACK, 0).unwrap();
        let address = listener.local_addr().unwrap();
        assert!(address.is_ipv6(), "{address}");
        TcpStream::connect((LOOPBACK, address.port())).unwrap();
    }

    #[test]
    fn ipv4_is_used_if_ipv6_fails() {
        // A machine without IPv6 fails by itself. On others, the port is taken.
        let taken = TcpListener::bind((Ipv6Addr::LOCALHOST, 0));
        let port = taken
            .as_ref()
            .map_or(0, |taken| taken.local_addr().unwrap().port());
        let listener = bind_either(Ipv6Addr::LOCALHOST, LOOPBACK, port).unwrap();
        assert_eq!(listener.local_addr().unwrap().ip(), LOOPBACK);
    }

    #[test]
    fn a_port_is_taken_while_a_process_listens_and_free_right_afterwards() {
        let listener = listen("127.0.0.1:0", 0).unwrap();
        let address = listener.local_addr().unwrap();
        assert_eq!(bind(address).unwrap_err().kind(), io::ErrorKind::AddrInUse);

        // The end that closes first lingers in TIME_WAIT.
        let mut caller = TcpStream::connect(address).unwrap();
        drop(listener.accept().unwrap());
        assert_eq!(caller.read(&mut [0]).unwrap(), 0);
        drop((caller, listener));
        bind(address).unwrap();
    }
}
