"""The auction algorithm with prices, spread over a network.

    huddle compare --with price_auction.py:PriceAuction,coalition,exact SCENARIO

D. P. Bertsekas, "The auction algorithm: a distributed relaxation method for the assignment problem", Annals
of Operations Research 14, 1988. There, all bidders see the prices. Here they gossip, and the higher price
wins, as in M. M. Zavlanos, L. Spesivtsev and G. J. Pappas, "A distributed auction algorithm for the
assignment problem", IEEE CDC 2008.

For problems in which each container node takes at most one request node (`capacity: 1`), and every node can
take each of them. The built-in strategy `prices` has neither limit, and scales its increment.
"""

import math

import huddle


class PriceAuction(huddle.Node):
    """Nodes raise the price of what is worth most to them. Ends near the optimum.

    `increment` is the least rise of a price, in credits. The result misses at most one increment per request
    node; a smaller one takes more messages.
    """

    def __init__(self, increment=0.1):
        """Starts without knowing any price."""
        self.increment = increment
        # Prices begin this far below 0, so that nodes also take what is a cost to them.
        self.subsidy = 0
        # The price of each request node, and who offered it.
        self.offers = {}

    def start(self):
        """Makes the first bid, with a subsidy that covers this node's highest cost."""
        self.subsidy = max([0, *(math.floor(1 - credits) for credits in self.bids.values())])
        self.bid({})

    def receive(self, sender, message):
        """Takes over higher prices, and bids again if this node was outbid."""
        subsidy, offers = message
        if subsidy > self.subsidy:
            # All nodes need the same terms, so the auction begins anew with the highest subsidy.
            self.subsidy = subsidy
            self.offers = {}
        news = {request: offer for request, offer in offers.items() if offer > self.offer(request)}
        if news and subsidy == self.subsidy:
            self.offers.update(news)
            self.bid(news)

    def bid(self, news):
        """Bids on the request node with the most profit, unless this node holds one."""
        if all(holder != self.name for _, holder in self.offers.values()):
            profits = {
                request: credits - self.offer(request)[0] for request, credits in sorted(self.bids.items())
            }
            best = max(profits, key=profits.get, default=None)
            if best is not None and profits[best] > 0:
                # To take nothing has no profit, and is always possible.
                second = max([0, *(profit for request, profit in profits.items() if request != best)])
                raised = self.offer(best)[0] + profits[best] - second + self.increment
                self.offers[best] = news[best] = (raised, self.name)
                self.record(best, price=raised, version=1 + self.subsidy, profit=self.bids[best] - raised)
        if news:
            self.broadcast((self.subsidy, news))

    def offer(self, request):
        """What was offered last, and by whom."""
        return self.offers.get(request, (-self.subsidy, ""))

    def holders(self):
        """Whoever offered the last price holds the request node."""
        return {request: node for request, (_, node) in sorted(self.offers.items())}
