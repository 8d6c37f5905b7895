"""The sequential single-item auction.

    huddle compare --with sequential_auction.py:SequentialAuction,coalition,exact SCENARIO

S. Koenig, C. Tovey, M. Lagoudakis and others, "The power of sequential single-item auctions for agent
coordination", AAAI 2006: in each round, all bid on all that is left, and the best bid wins. Nodes gossip what
everything is worth to them, and each of them then holds the rounds for itself, with the same result.
"""

import huddle


class SequentialAuction(huddle.Node):
    """Sells one request node after the other to the highest bidder that has free capacity."""

    def __init__(self):
        """Starts without knowing anyone."""
        # What the request nodes are worth to each known node, and how many of them it can take.
        self.known = {}

    def start(self):
        """Tells what everything is worth to this node."""
        self.hear({self.name: (dict(self.bids), self.capacity)})

    def receive(self, sender, message):
        """Learns what it is worth to others."""
        self.hear(message)

    def hear(self, values):
        """Passes on what was new."""
        news = {node: value for node, value in values.items() if node not in self.known}
        if news:
            self.known.update(news)
            self.broadcast(news)

    def holders(self):
        """Holds the auction with everyone that this node knows."""
        offers = [
            (-credits, node, request)
            for node, (bids, _) in self.known.items()
            for request, credits in bids.items()
        ]
        holders = {}
        for _, node, request in sorted(offers):
            capacity = self.known[node][1]
            if request not in holders and (capacity is None or list(holders.values()).count(node) < capacity):
                holders[request] = node
        return holders
