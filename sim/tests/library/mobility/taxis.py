"""Hand-offs of real taxis, counted without Huddle.

    python3 taxis.py SITES.csv CAB.txt...

Keeps a site if it is at least 1.5 km from all sites kept before it. A taxi goes straight from point to point. It leaves its site once
another one is nearer by more than a hysteresis. Moving by s metres changes the difference of two distances by at most 2 s, so steps of half
of what is missing never jump over a hand-off. Prints JSON: the sites, and for each hysteresis the hand-offs per km and the share that is
undone within 300 s.
"""

import csv
import json
import sys
from math import asin, atan2, cos, dist, radians, sin, sqrt

RADIUS = 6_371_008.8


def kept_sites(file):
    kept = []
    for row in csv.DictReader(open(file)):
        site = float(row["lat"]), float(row["lon"])
        scale = cos(radians(site[0]))
        near = (radians(site[0] - lat) ** 2 + (scale * radians(site[1] - lon)) ** 2 < (1500 / RADIUS) ** 2 for lat, lon in kept)
        if not any(near):
            kept.append(site)
    return kept


def projected(middle, place):
    """A place at its true distance (haversine) and bearing from the middle of the map."""
    north, lat, east = radians(middle[0]), radians(place[0]), radians(place[1] - middle[1])
    metres = 2 * RADIUS * asin(sqrt(sin((lat - north) / 2) ** 2 + cos(north) * cos(lat) * sin(east / 2) ** 2))
    bearing = atan2(sin(east) * cos(lat), cos(north) * sin(lat) - sin(north) * cos(lat) * cos(east))
    return metres * sin(bearing), metres * cos(bearing)


def drive(way, sites, hysteresis):
    """Yields (time, from, to) of every hand-off."""
    mine = min(range(len(sites)), key=lambda site: dist(way[0][1], sites[site]))
    for (start, one), (end, other) in zip(way, way[1:]):
        length, gone = dist(one, other), 0.0
        while gone < length:
            share = gone / length
            at = one[0] + share * (other[0] - one[0]), one[1] + share * (other[1] - one[1])
            distances = [dist(at, site) for site in sites]
            own, distances[mine] = distances[mine], float("inf")
            missing = min(distances) + hysteresis - own
            if missing < 0:
                best = distances.index(min(distances))
                yield start + share * (end - start), mine, best
                mine = best
            else:
                gone += max(missing / 2, 0.001)


def main(site_file, *cabs):
    sites = kept_sites(site_file)
    middle = [(min(values) + max(values)) / 2 for values in zip(*sites)]
    plane = lambda lat, lon: projected(middle, (lat, lon))
    places = [plane(*site) for site in sites]
    ways = []
    for cab in cabs:
        points = {}
        for line in open(cab):
            lat, lon, _, time = line.split()
            points.setdefault(int(time), plane(float(lat), float(lon)))
        ways.append(sorted(points.items()))
    km = sum(dist(one[1], other[1]) for way in ways for one, other in zip(way, way[1:])) / 1000
    found = {}
    for hysteresis in (0, 200, 400):
        drives = [list(drive(way, places, hysteresis)) for way in ways]
        pairs = [pair for events in drives for pair in zip(events, events[1:])]
        undone = sum(after[2] == before[1] and after[0] - before[0] <= 300 for before, after in pairs)
        count = sum(map(len, drives))
        found[hysteresis] = {"hand_offs": count, "per_km": count / km, "undone": undone / count}
    print(json.dumps({"sites": sites, "km": km, "found": found}))


main(*sys.argv[1:])
