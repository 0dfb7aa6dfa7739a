// What this node's own halves know that answers of theirs lack: the same to whoever asks, be it a
// query, another node, or an operator who wants to know before he asks.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "node/coverage/verdict.h"
#include "oklog/query/coverage.h"

namespace oklog::node {

class ingester;
class membership;
class storer;

// Damaged files that nobody has compared yet, segments of that time whose files are gone, and
// memories that others have and it has not.
void add_gaps(storer& st, std::uint64_t from_ms, std::uint64_t to_ms, coverage& covered);
void add_gaps(storer& st, coverage& covered);  // of all time
// Damaged segments of its queue, and of what time a queue is gone; `st`: the same node's, or
// nullptr.
void add_gaps(ingester& in, storer* st, std::uint64_t from_ms, std::uint64_t to_ms,
              coverage& covered);

// Its live segments that cannot be read in full, a sentence each, which says how much of what time
// that is; of very many the first. What others hold of them queries get there.
std::vector<std::string> own_damage(storer& st);

// That another living node has this one's id.
void add_twin(const membership& members, boot_time now, coverage& covered);

// Describes the gap in results that use fields, while this node may be missing custom log formats.
coverage_gap missing_formats_gap(const cluster::member& self);

// What an answer of this node's store would cover now, as far as it knows without asking; `in`: the
// same node's, or nullptr.
coverage expected_coverage(const accounting& who, const membership& members, storer& st,
                           ingester* in, const std::map<ulid, std::string>& unreachable = {});

}  // namespace oklog::node
