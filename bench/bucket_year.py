"""Estimates the cost of searching for an ID in a year of logs at 10 GB a day, from measurements on smaller data."""
import dataclasses
import math
import re
import subprocess

from slow_bucket import PAGE_KEYS, Request, SlowBucket

DAY_BYTES = 10**10
WEEKS = 52
AT_ONCE = 64
KEYS_OF_YEAR = 365 * 25 + WEEKS * 33  # The number of data objects, daily manifests and weekly index parts.
LISTED_KEY_BYTES = 300
LOG2_ROWS_AT = 5  # The offset of log2(rows) in a weekly index's head table (docs/dev/format.md, "Weeks").


@dataclasses.dataclass
class Cost:
    requests: float = 0
    bytes: float = 0
    seconds: float = 0

    def add(self, reads: list[Request], times: float, larger: float = 1) -> None:
        self.requests += len(reads) * times
        self.bytes += sum(read.bytes for read in reads) * times * larger


@dataclasses.dataclass
class Scale:
    """Describes the size of the data that was actually measured."""
    days: int
    day_bytes: int
    searches: int
    week: int  # A week that has lines on every day, as the number of weeks since 1970.

    @property
    def larger(self) -> float:
        return DAY_BYTES / self.day_bytes


def row_bytes(bucket: SlowBucket, week: int) -> float:
    sizes = bucket.sizes(f"/weeks/{week}-")
    head_key = next(key for key in sizes if key.endswith("/head"))
    head = bucket.path_of(head_key).read_bytes()
    table = subprocess.run(["zstd", "-dc"], input=head[11:], stdout=subprocess.PIPE, check=True).stdout if head[6] else head[7:]
    parts = re.compile(re.escape(head_key.removesuffix("head")) + r"\d\d")
    return sum(size for key, size in sizes.items() if parts.fullmatch(key)) / (1 << table[LOG2_ROWS_AT])


def add_lists(year: Cost, reads: list[Request], scale: Scale) -> None:
    """Adds the cost of reading manifests and listing the bucket. A day has 24 objects whether it holds 10 GB or
    less."""
    year.add([read for read in reads if "/days/" in read.key], 365 / scale.days / scale.searches)
    listings = [read for read in reads if not read.key]
    year.add(listings, 1 / scale.searches)
    if listings:
        year.requests += KEYS_OF_YEAR / PAGE_KEYS
        year.bytes += KEYS_OF_YEAR * LISTED_KEY_BYTES


def with_weeks(bucket: SlowBucket, reads: list[Request], scale: Scale) -> Cost:
    """Estimates the cost with weekly indexes. `reads` comes from searches for IDs that do not exist. With more data,
    index rows get longer, and more rows are needed to rule out the additional blocks."""
    year = Cost()
    add_lists(year, reads, scale)
    of_week = [read for read in reads if f"/weeks/{scale.week}-" in read.key]
    year.add([read for read in of_week if "/ids-" in read.key], WEEKS / scale.searches)
    year.add([read for read in of_week if read.key.endswith("/head")], WEEKS / scale.searches)
    row = row_bytes(bucket, scale.week)
    blocks = max(8 * row, 2)
    rows = sum(1 for read in of_week if read.key[-3] == "/") / scale.searches
    rows *= WEEKS * math.log(blocks * scale.larger) / math.log(blocks)
    year.requests += rows
    year.bytes += rows * row * scale.larger
    # Add the blocks that are read because of false positives. Their number does not grow with the data, because the
    # search keeps reading index rows until about one candidate block remains.
    year.add([read for read in reads if "/hours/" in read.key], WEEKS / math.ceil(scale.days / 7) / scale.searches, 2)
    return year


def without_weeks(reads: list[Request], scale: Scale) -> Cost:
    """Returns a lower bound for the cost without weekly indexes. The real cost is higher, because larger objects need
    more index rows and cause more false positives."""
    year = Cost()
    add_lists(year, reads, scale)
    year.add([read for read in reads if "/hours/" in read.key], 365 / scale.days / scale.searches)
    return year


def seconds_of(year: Cost, measured: Cost, delay: float) -> float:
    """Returns the measured search time plus the time for the additional requests, assuming that 64 run
    concurrently."""
    return measured.seconds + max(year.requests - measured.requests, 0) / AT_ONCE * delay
