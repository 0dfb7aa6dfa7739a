#include "segment/stream_section.h"

#include <algorithm>
#include <bit>
#include <limits>
#include <map>
#include <span>
#include <tuple>

#include "oklog/record/label_digest.h"
#include "oklog/segment/stream_origins.h"
#include "oklog/segment/stream_table.h"
#include "segment/label_sets.h"

namespace oklog {
namespace {

constexpr std::size_t united_min = 4096;  // Shorter lists are merged only at the end.
constexpr std::size_t row_bytes_min = 1 + stream_bytes + 2;

auto place_of(const stream_share& s) {
  return std::tuple(s.topic, s.stream);
}

void sort_and_unite(std::vector<stream_share>& shares) {
  std::sort(shares.begin(), shares.end(),
            [](const stream_share& a, const stream_share& b) { return place_of(a) < place_of(b); });
  std::size_t kept = 0;
  for (std::size_t i = 1; i < shares.size(); ++i) {
    if (place_of(shares[i]) == place_of(shares[kept])) {
      shares[kept].records += shares[i].records;
      shares[kept].bytes += shares[i].bytes;
    } else {
      shares[++kept] = shares[i];
    }
  }
  if (!shares.empty()) shares.resize(kept + 1);
}

// Computes label digests, hashing each label set only once per file.
class digested_sets {
 public:
  set_digest of(std::uint64_t stream, const label_set& set, std::uint64_t records) {
    const auto [at, fresh] = hashes_.try_emplace(&set);
    if (fresh) at->second = hash_of_labels(set);
    return label_digest(stream, at->second, records);
  }

 private:
  std::map<const label_set*, hash128> hashes_;
};

// Counts each stream ID with all the label sets that it has in any topic. Version 0.4.0 verifies
// the digest this way, and would otherwise treat a file with colliding stream IDs as damaged.
set_digest digest_of_shares(const std::vector<stream_share>& shares, const stream_labels& labels) {
  set_digest sum;
  digested_sets digested;
  for (const stream_share& s : shares) {
    for (const label_set* set : labels.in_all_topics(s.stream)) {
      sum.add(digested.of(s.stream, *set, s.records));
    }
  }
  return sum;
}

// Checks the rows of a stream table and calls `take(share, set)` for each. `set` counts from 1, and
// is 0 if the labels are unknown. A row without records gives the previous stream another set.
template <class Take>
result<> read_stream_rows(bytes_reader& in, std::size_t sets, std::size_t topics, Take take) {
  const std::uint64_t rows = in.take_varint();
  if (!in.ok() || rows > in.left() / row_bytes_min)
    return corrupt_labels("wrong number of streams");
  stream_share previous;
  for (std::uint64_t i = 0; i < rows; ++i) {
    const std::uint64_t step = in.take_varint();
    stream_share s;
    s.stream = take_stream(in);
    const std::uint64_t set = in.take_varint();
    s.records = in.take_varint();
    s.bytes = s.records > 0 ? in.take_varint() : 0;
    if (!in.ok() || set > sets) return corrupt_labels("a stream has an unknown label set");
    if (step >= topics - previous.topic) return corrupt_labels("a stream has an unknown topic");
    s.topic = previous.topic + static_cast<std::uint32_t>(step);
    const bool again = i > 0 && place_of(previous) == place_of(s);
    const bool after = i == 0 || place_of(previous) < place_of(s);
    if (s.records == 0 ? !again || set == 0 : !after)
      return corrupt_labels("the streams are out of order");
    previous = s;
    TRY(take(s, set));
  }
  if (!in.at_end()) return corrupt_labels("unexpected data after the last stream");
  return {};
}

// Remembers the label sets of the last file that a thread has loaded. Consecutive files have mostly
// the same ones, and a lookup in the shared dictionary takes a lock and misses the CPU's caches.
struct recent_sets {
  std::weak_ptr<const origin_dictionary> dictionary;
  std::vector<char> bytes;
  std::vector<std::string_view> sets;         // These point into `bytes`.
  std::vector<const stream_origin*> origins;  // For each set, starting with "unknown".

  result<> read(bytes_reader& in, const std::shared_ptr<origin_dictionary>& of) {
    const std::string_view rest = bytes_reader(in).take(in.left());
    if (dictionary.lock() != of) *this = {};
    if (bytes.empty() || !rest.starts_with({bytes.data(), bytes.size()})) {
      recent_sets next{of, {}, {}, {}};
      bytes_reader ahead = in;
      TRY_LET(next.sets, split_label_sets(ahead));
      next.bytes.assign(rest.data(), rest.data() + (rest.size() - ahead.left()));
      for (std::string_view& set : next.sets)
        set = {next.bytes.data() + (set.data() - rest.data()), set.size()};
      next.origins = known_origins_of(next.sets);
      *this = std::move(next);
    }
    in.take(bytes.size());
    return {};
  }

  // Returns a list like `origins`. It omits some known sets, because a slot holds only one.
  std::vector<const stream_origin*> known_origins_of(
      const std::vector<std::string_view>& others) const {
    std::vector<std::uint32_t> slots(std::bit_ceil(8 * sets.size()));
    const auto slot_of = [&slots](std::string_view set) -> std::uint32_t& {
      return slots[xxh3_64(set) & (slots.size() - 1)];
    };
    for (std::uint32_t i = 0; i < sets.size(); ++i) slot_of(sets[i]) = i + 1;
    std::vector<const stream_origin*> found(others.size() + 1);
    for (std::size_t i = 0; i < others.size(); ++i) {
      const std::uint32_t number = slot_of(others[i]);
      if (number > 0 && sets[number - 1] == others[i]) found[i + 1] = origins[number];
    }
    return found;
  }
};

result<file_origins> read_file_origins(std::string_view bytes,
                                       const std::vector<std::string>& topics,
                                       const std::shared_ptr<origin_dictionary>& dictionary) {
  constexpr std::size_t remembered_bytes_max = std::size_t{1024} * 1024;
  TRY_LET(const std::string table, unpack(bytes, stream_table_bytes_max));
  thread_local recent_sets remembered;
  recent_sets once;
  recent_sets& recent = table.size() <= remembered_bytes_max ? remembered : once;
  bytes_reader in(table);
  TRY(recent.read(in, dictionary));
  file_origins out{dictionary, {}, {}};
  out.topics.reserve(topics.size());
  topic_streams list;
  bool complete = true;
  const auto end_topics_before = [&](std::size_t topic) {
    while (out.topics.size() < topic) {
      complete = complete && !list.ids.empty();
      out.topics.push_back(
          {dictionary->share(list, out.bytes), out.records.size() - list.ids.size()});
      list.ids.clear();
      list.origins.clear();
    }
  };
  const auto take = [&](const stream_share& s, std::uint64_t set) -> result<> {
    end_topics_before(s.topic);
    const stream_origin*& origin = recent.origins[set];
    if (origin == nullptr || origin->topic != topics[s.topic]) {
      TRY_LET(origin, dictionary->intern(topics[s.topic], set > 0 ? recent.sets[set - 1] : ""));
    }
    if (s.records == 0) {
      list.origins.back() = dictionary->unite(*list.origins.back(), *origin);
      return {};
    }
    list.ids.push_back(s.stream);
    list.origins.push_back(origin);
    out.records.push_back(s.records >> 32 == 0 ? static_cast<std::uint32_t>(s.records) : 0);
    return {};
  };
  TRY(read_stream_rows(in, recent.sets.size(), topics.size(), take));
  end_topics_before(topics.size());
  if (!complete) out.topics.clear();
  out.records.shrink_to_fit();
  out.bytes +=
      sizeof out + std::span(out.topics).size_bytes() + std::span(out.records).size_bytes();
  return out;
}

std::size_t cached_bytes(const stream_table& table) {
  return table.shares.size() * sizeof(stream_share) + memory_of(table.labels);
}

std::size_t cached_bytes(const file_origins& origins) {
  return origins.bytes;
}

}  // namespace

std::vector<stream_share> shares_of(const batch& records) {
  const std::vector<id_run>& runs = records.runs();
  std::vector<stream_share> shares;
  if (runs.empty()) return shares;
  const std::uint64_t first = runs.front().stream;
  if (std::all_of(runs.begin(), runs.end(), [&](const id_run& r) { return r.stream == first; })) {
    shares.push_back({0, first, records.records(), records.bytes()});
    return shares;
  }
  records.for_each([&shares](const record_view& r) {
    const std::uint64_t stream = r.id.stream();
    if (shares.empty() || shares.back().stream != stream) shares.push_back({0, stream, 0, 0});
    ++shares.back().records;
    shares.back().bytes += r.text.size() + 1;
  });
  sort_and_unite(shares);
  return shares;
}

void share_list::add(std::uint32_t topic, const std::vector<stream_share>& of_block) {
  for (stream_share s : of_block) {
    s.topic = topic;
    records_ += s.records;
    shares_.push_back(s);
  }
  if (shares_.size() >= std::max(2 * united_, united_min)) unite();
}

void share_list::unite() {
  sort_and_unite(shares_);
  united_ = shares_.size();
}

const std::vector<stream_share>& share_list::all() {
  unite();
  return shares_;
}

written_streams put_stream_table(const std::vector<stream_share>& shares,
                                 const std::vector<std::string>& topics,
                                 const stream_labels& known) {
  written_streams out;
  if (known.empty()) return out;
  numbered_sets sets;
  stream_labels in_rows;
  std::string rows;
  std::uint64_t written = 0;
  std::uint32_t topic = 0;
  std::vector<const label_set*> of_stream;
  for (const stream_share& s : shares) {
    of_stream.clear();
    known.any_of(topics[s.topic], s.stream, [&of_stream](const label_set& set) {
      of_stream.push_back(&set);
      return false;
    });
    if (sets.bytes() + rows.size() > stream_table_bytes_max / 2) of_stream.clear();
    std::uint64_t records = s.records;
    const auto put_row = [&](std::uint64_t labels) {
      put_varint(rows, s.topic - topic);
      put_stream(rows, s.stream);
      put_varint(rows, labels);
      put_varint(rows, records);
      if (records > 0) put_varint(rows, s.bytes);
      topic = s.topic;
      records = 0;  // Any further rows give additional label sets of this stream.
      ++written;
    };
    for (const label_set* set : of_stream) {
      in_rows.add(s.stream, labels_ptr(labels_ptr(), set));  // Borrowed from `known`.
      put_row(sets.number(*set) + 1);
    }
    if (of_stream.empty()) put_row(0);
  }
  out.index.labels = digest_of_shares(shares, in_rows);
  if (out.index.labels.count == 0) return out;
  std::string table;
  sets.put(table);
  put_varint(table, written);
  table.append(rows);
  put_packed(out.bytes, table);
  out.index.bytes = static_cast<std::uint32_t>(out.bytes.size());
  out.index.hash = xxh3_64(out.bytes);
  return out;
}

result<stream_table> read_stream_table(std::string_view bytes,
                                       const std::vector<std::string>& topics) {
  const std::size_t topics_max =
      topics.empty() ? std::numeric_limits<std::uint32_t>::max() : topics.size();
  TRY_LET(const std::string table, unpack(bytes, stream_table_bytes_max));
  bytes_reader in(table);
  TRY_LET(const std::vector<labels_ptr> sets, read_label_sets(in));
  stream_table out;
  const auto take = [&](const stream_share& s, std::uint64_t set) -> result<> {
    if (s.records > 0) out.shares.push_back(s);
    const std::string_view name = topics.empty() ? std::string_view() : topics[s.topic];
    if (set > 0) out.labels.add(name, s.stream, sets[set - 1]);
    return {};
  };
  TRY(read_stream_rows(in, sets.size(), topics_max, take));
  return out;
}

set_digest digest_of_labels(const stream_table& table) {
  return digest_of_shares(table.shares, table.labels);
}

template <class Table, class Parse>
result<std::shared_ptr<const Table>> segment_streams::load(Parse parse) const {
  std::string bytes(index_.bytes, '\0');
  const auto got = file_->file->read_at(index_.offset, bytes.data(), bytes.size());
  if (!got) {
    // Report the error here, because a search that only displays labels ignores the returned error.
    if (got.error().code == errc::io) file_->doubt(got.error().what);
    return with_context(file_->path, got.error());
  }
  const auto read = [&]() -> result<Table> {
    if (*got != bytes.size() || xxh3_64(bytes) != index_.hash) {
      return fail(errc::corruption, "checksum mismatch in the footer's stream table");
    }
    return parse(bytes);
  };
  auto table = read();
  if (!table) {
    file_->doubt(table.error().what);
    return with_context(file_->path, table.error());
  }
  auto kept = std::make_shared<const Table>(std::move(*table));
  if (file_->indexes) file_->indexes->keep(kept, kept_bytes(cached_bytes(*kept)), file_);
  return kept;
}

result<std::shared_ptr<const stream_table>> segment_streams::table() const {
  const auto parse = [this](std::string_view bytes) { return read_stream_table(bytes, topics_); };
  return last_.get([](const auto&) { return true; }, [&] { return load<stream_table>(parse); });
}

result<std::shared_ptr<const file_origins>> segment_streams::origins() const {
  const auto parse = [this](std::string_view bytes) {
    index_cache* const cache = file_->indexes.get();
    return read_file_origins(bytes, topics_,
                             cache ? cache->origins() : std::make_shared<origin_dictionary>());
  };
  TRY_LET(auto found, origins_.get([](const auto&) { return true; },
                                   [&] { return load<file_origins>(parse); }));
  // If the table omits a topic, readers have to use the general form.
  return found->topics.empty() ? nullptr : std::move(found);
}

result<std::shared_ptr<const stream_labels>> segment_streams::get() const {
  TRY_LET(const auto all, table());
  return std::shared_ptr<const stream_labels>(all, &all->labels);
}

}  // namespace oklog
