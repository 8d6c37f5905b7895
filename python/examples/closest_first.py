"""A strategy for missions: each robot goes to the closest task that no closer neighbour wants.

huddle run --strategy closest_first.py:ClosestFirst ../../scenarios/missions/search-and-service.yaml
"""

import math
import random
from typing import Any

import huddle

# What a robot wants and how far away that was, then the open and the closed tasks that it knows.
News = tuple[tuple[str, float] | None, dict[str, Any], list[str]]

# On a shared channel, the jitter leaves time for this many bytes of each robot nearby.
JITTER_BYTES = 2000
# What a robot tells itself while it waits for such a channel.
JITTER_IS_OVER, CLEAR_TO_SEND = 1, 2


class ClosestFirst(huddle.Node):
    """Tells its neighbours whenever it chooses a task, and whenever one of them comes."""

    batches_gossip = True

    def __init__(self) -> None:
        """Begins without a task."""
        self.want: tuple[str, float] | None = None
        self.rivals: dict[str, tuple[str, float] | None] = {}
        self.must_tell = False
        self.waits_for_channel = False

    def neighbour_up(self, name: str) -> None:
        """The newcomer may know nothing yet."""
        self.must_tell = True

    def neighbour_down(self, name: str) -> None:
        """Forgets its wish, but not at once: the loser of a task would turn back as soon as it turns away."""
        self.after(120, name)

    def receive(self, sender: str, message: News | str | int) -> None:
        """Takes in what a neighbour wants and knows, or takes a step that it has put off."""
        if isinstance(message, tuple):
            self.rivals[sender], open_tasks, closed_tasks = message
            self.learn(open_tasks, closed_tasks)
        elif isinstance(message, str):
            if message not in self.neighbours:
                self.rivals.pop(message, None)
        elif message == JITTER_IS_OVER:
            self.when_clear(CLEAR_TO_SEND)
        else:
            self.waits_for_channel = False
            self.tell()

    def flush(self) -> None:
        """Chooses anew if its task is gone, or a closer robot wants it."""
        tasks = self.open_tasks()
        wants = [(want, name) for name, want in self.rivals.items() if want]
        own = self.want
        is_beaten = own and any(want[0] == own[0] and (want, name) < (own, self.name) for want, name in wants)
        if not self.working_on() and (own is None or own[0] not in tasks or is_beaten):
            free = set(self.bids) - {want[0] for want, _ in wants}
            speed = float(self.attributes["speed"])
            ways = [(task, self.travel_time(self.name, task) * speed) for task in sorted(free)]
            self.want = min((way for way in ways if way[1] < math.inf), key=lambda it: it[1], default=None)
        if self.must_tell or self.want != own:
            self.must_tell = False
            if self.channel_rate is None:
                self.tell()
            elif not self.waits_for_channel:
                # Robots that react to one event would all send at once, and collide (RFC 5148).
                self.waits_for_channel = True
                longest = (len(self.neighbours) + 2) * JITTER_BYTES / self.channel_rate
                self.after(random.Random(f"{self.name} {self.now}").uniform(0, longest), JITTER_IS_OVER)

    def tell(self) -> None:
        """Broadcasts what it wants and knows at this moment, however long it has waited for the channel."""
        self.broadcast((self.want, self.open_tasks(), self.closed_tasks()))

    def routes(self) -> dict[str, list[str]]:
        """The robot drives what this gives to its own name."""
        return {self.name: [self.want[0]] if self.want else []}
