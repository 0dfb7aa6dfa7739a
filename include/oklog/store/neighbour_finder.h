// Where a context_writer finds the records beside a match: among a node's own blocks
// (store/scan/neighbours.h), or among those that the sources of a cluster have been asked for
// (fetched_neighbours.h).
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "oklog/query/query.h"
#include "oklog/record/record.h"
#include "oklog/segment/block_ref.h"

namespace oklog {

// A search for the next record examines at most this many blocks.
inline constexpr std::size_t context_blocks_max = 64;

// A record's place. What `block` and `record` say is the finder's.
struct record_place {
  ulid id;
  std::size_t block = 0;
  std::uint32_t record = 0;
};

inline constexpr std::uint64_t process_sources_min = std::uint64_t{1} << 63;

// Whose neighbours are asked for. No topic: of all that the query wants, and of all streams.
struct neighbourhood {
  std::string topic;
  std::uint64_t stream = 0;  // or a process: see context_source()
  bool all() const { return topic.empty(); }
  bool is_process() const { return stream >= process_sources_min; }
  friend auto operator<=>(const neighbourhood&, const neighbourhood&) = default;
};

// Returns the number of the source that a stream belongs to. One source can have many streams: a
// shipper's pushes get different stream ids depending on their size and on the node that accepts
// them, and each logger of an OpenTelemetry process has streams of its own. Streams with equal
// labels, apart from the logger's, therefore share a number that is no stream's id. A stream stands
// for itself if its labels are unknown (null), or only say which machine or sender it came from.
// If `by_labels` is false, only the loggers of a process are joined.
std::uint64_t context_source(std::uint64_t stream, const label_set* labels, bool by_labels = true);

// So many records below and above an id.
struct neighbour_ask {
  neighbourhood of;
  ulid id;
  std::uint32_t before = 0;
  std::uint32_t after = 0;
};

enum class context_side : std::uint8_t { before, after };

// Reports that a source reached its limit on blocks. It has returned all of its records that are
// nearer than `id`, and may have others from there on (rule K44).
struct neighbour_stop {
  std::uint32_t ask = 0;  // The index of the neighbour_ask.
  context_side side = context_side::after;
  ulid id;
  bool operator==(const neighbour_stop&) const = default;
};

class neighbour_finder {
 public:
  virtual ~neighbour_finder() = default;
  // The nearest record above or below `id`, as far as a query looks; nothing where there is none,
  // or where that is not known yet: then waits() is true, and the same is to be asked again.
  virtual std::optional<record_place> next(const neighbourhood& of, const ulid& id) = 0;
  virtual std::optional<record_place> previous(const neighbourhood& of, const ulid& id) = 0;
  virtual bool waits() const { return false; }
  // If the last search reached its limit on blocks, returns the ID up to which it found nothing.
  virtual std::optional<ulid> stopped_at() const { return std::nullopt; }
  // Stops waiting if it would not help to request the records on that side of `origin` again,
  // because a source has already reached its limit for that request.
  virtual void give_up_if_stopped(const neighbourhood& /*source*/, const ulid& /*origin*/,
                                  context_side /*side*/) {}
  // Valid until the next call of anything here; nothing where it cannot be read.
  virtual std::optional<record_view> view(const neighbourhood& of, const record_place& at) = 0;
  // A sentence for each thing that could not be read.
  virtual std::vector<std::string> take_failures() = 0;
};

// Among blocks (of context_range(q), of any topic), at most `reaches` times context_reach from one
// record to the next. `q` outlives it. Blocking.
std::unique_ptr<neighbour_finder> find_in_blocks(const query& q, std::vector<block_ref> blocks,
                                                 std::uint64_t reaches,
                                                 std::size_t blocks_max = context_blocks_max);

}  // namespace oklog
