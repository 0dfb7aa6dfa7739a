#include "oklog/input/go_data.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "oklog/base/text.h"
#include "oklog/base/ulid.h"
#include "oklog/env/task_group.h"
#include "oklog/grep/text_pieces.h"
#include "oklog/record/topic.h"

namespace oklog::input {
namespace {

constexpr std::string_view go_identity = "oklog in go";
constexpr unsigned go_directories_deep_max = 8;  // The maximum directory depth.
constexpr std::uint64_t hour_of_ms = 3'600'000;
// Of an old ID's 80 random bits, this many fit into a 40-bit sequence number together with the
// millisecond within the hour.
constexpr unsigned random_bits = 18;
// The period, in hours, after which numbers repeat. IDs that far apart have different timestamps.
constexpr std::uint64_t hours_apart = 1U << 22;

struct go_record {
  ulid id;
  std::string_view text;
  std::string_view topic = {};  // Empty if the records have no topics.
};

// Returns nullopt for an invalid line, such as a partially written line at the end of a segment.
std::optional<go_record> read_go_record(std::string_view line, bool has_topics) {
  if (line.size() <= ulid::text_size || line[ulid::text_size] != ' ') return std::nullopt;
  const auto id = parse_ulid(line.substr(0, ulid::text_size));
  if (!id) return std::nullopt;
  go_record r{*id, line.substr(ulid::text_size + 1)};
  if (!has_topics) return r;
  r.topic = take_until(r.text, ' ');
  if (!valid_topic(r.topic)) return std::nullopt;
  return r;
}

// Returns true for the beginning of an ID, which a crash can leave at the end of a segment.
bool is_torn_go_record(std::string_view line) {
  return line.size() <= ulid::text_size + 1 && std::ranges::all_of(trim(line), is_alphanumeric);
}

// Detects data from a version of OK Log that supports topics but used only the default topic.
bool all_have_usual_topic(std::string_view lines) {
  const std::string usual = " " + std::string(default_topic) + " ";
  while (!lines.empty()) {
    if (lines.size() > ulid::text_size && !lines.substr(ulid::text_size).starts_with(usual)) {
      return false;
    }
    lines.remove_prefix(std::min(lines.find('\n'), lines.size() - 1) + 1);
  }
  return true;
}

// Returns a value for piece::number that increases with the old ID.
std::uint64_t ordinal_of(const ulid& id) {
  const std::uint64_t sequence =
      ((id.ms() % hour_of_ms) << random_bits) | (id.stream() >> (40 - random_bits));
  return id.ms() / hour_of_ms % hours_apart * ulid::seq_max + sequence;
}

bool is_go_segment(std::string_view name) {
  for (const std::string_view packed : {".gz", ".zst"}) {
    if (name.ends_with(packed)) name.remove_suffix(packed.size());
  }
  constexpr std::string_view states[] = {".flushed", ".reading", ".pending", ".active"};
  return std::any_of(std::begin(states), std::end(states),
                     [name](std::string_view state) { return name.ends_with(state); });
}

result<> find_below(env::filesystem& fs, const std::string& directory, unsigned depth,
                    std::vector<std::string>& to) {
  TRY_LET(const std::vector<env::dir_entry> entries, fs.list(directory));
  for (const env::dir_entry& e : entries) {
    const std::string path = directory + "/" + e.name;
    if (e.name == "oklog.json") {
      return fail(errc::invalid, directory +
                                     " is already in this version's format and does not need to be "
                                     "imported. Start a node with this directory instead");
    }
    if (e.name == "LOCK") {
      const auto ours = fs.lock(path);
      if (!ours && ours.error().code == errc::busy) {
        return fail(errc::busy, "the original OK Log is still using " + directory +
                                    ". Stop it, then run this command again");
      }
    }
    if (e.kind == env::file_kind::directory) {
      if (depth == go_directories_deep_max) {
        return fail(errc::invalid, path + " is more than " + std::to_string(depth) +
                                       " levels deep. Specify a directory that is closer to it");
      }
      TRY(find_below(fs, path, depth + 1, to));
    } else if (is_go_segment(e.name)) {
      to.push_back(path);
    }
  }
  return {};
}

class go_data final : public go_data_input {
 public:
  go_data(env::environment env, go_data_options options) : env_(env), how_(std::move(options)) {}

  env::awaitable<result<>> run(sink& to) override {
    CO_TRY_LET(since_ms_, co_await to.kept_since_ms());
    for (const std::string& path : how_.files) {
      status_.name = path;
      const result<> done = co_await read_file(path, to);
      if (!done) co_return with_context(path, done.error());
      status_.offset += 1;
    }
    for (const auto& [topic, stream] : streams_) to.close(stream);
    co_return result<>{};
  }

  std::vector<source_status> status() const override { return {status_}; }

  std::string outcome() const override {
    std::string out = std::to_string(status_.lines) + " lines from " +
                      std::to_string(status_.offset) +
                      " segments were imported with their original timestamps";
    if (old_ > 0) {
      out += "; " + std::to_string(old_) +
             " were skipped because they are older than the cluster's retention period (see `oklog "
             "retention` and -store.segment-retain)";
    }
    if (broken_ > 0) out += "; " + std::to_string(broken_) + " could not be read";
    return out;
  }

  result<> check_complete() const override {
    if (unreadable_files_.empty()) return {};
    const std::size_t others = unreadable_files_.size() - 1;
    return fail(
        errc::corruption,
        "the import is incomplete, because " + *unreadable_files_.begin() +
            (others > 0 ? " and " + std::to_string(others) + " more" : "") +
            (others > 0 ? " have" : " has") +
            " lines that are not in the original OK Log's format. If the files were "
            "written by this program, see \"Restoring by copying files\" in "
            "docs/reference/backups.md. If you used -topics, check that the lines have topics");
  }

 private:
  env::awaitable<result<>> read_file(std::string path, sink& to) {
    std::optional<grep::text_pieces> pieces;
    const auto open = [&]() -> result<> {
      TRY_LET(auto file, env_.fs.open_given(path));
      TRY_LET(pieces, grep::text_pieces::open(std::move(file)));
      return {};
    };
    CO_TRY(co_await env::offload(env_.loop, open));
    std::string buffer;
    while (true) {
      std::vector<go_record> records;
      const auto load = [&]() -> result<bool> {
        TRY_LET(piece_, pieces->next());
        if (!piece_) return false;
        TRY_LET(const std::string_view lines, piece_->load(buffer));
        records = read_records(lines);
        return true;
      };
      const result<bool> more = co_await env::offload(env_.loop, load);
      if (!more) co_return more.error();
      if (!*more) co_return result<>{};
      const result<> added = co_await add_all(records, to);
      if (!added) co_return added;
    }
  }

  // Returns the records sorted by ID, which is their order in a store's segments.
  std::vector<go_record> read_records(std::string_view lines) {
    if (!std::exchange(looked_, true)) {
      how_.has_topics = how_.has_topics || all_have_usual_topic(lines);
    }
    std::vector<go_record> out;
    while (!lines.empty()) {
      const std::string_view line = take_until(lines, '\n');
      const auto record = read_go_record(line, how_.has_topics);
      if (!record) {
        ++broken_;
        if (!lines.empty() || !is_torn_go_record(line)) unreadable_files_.insert(status_.name);
      } else if (record->id.ms() < since_ms_) {
        ++old_;
      } else {
        out.push_back(*record);
      }
    }
    const auto earlier = [](const go_record& a, const go_record& b) { return a.id < b.id; };
    std::stable_sort(out.begin(), out.end(), earlier);
    return out;
  }

  env::awaitable<result<>> add_all(const std::vector<go_record>& records, sink& to) {
    std::vector<piece> pieces;
    std::size_t bytes = 0;
    std::string_view topic;
    for (const go_record& r : records) {
      const bool full = bytes + r.text.size() + 1 > sink::add_bytes_max;
      if (!pieces.empty() && (full || r.topic != topic)) {
        CO_TRY(co_await add(pieces, topic, to));
        bytes = 0;
      }
      topic = r.topic;
      bytes += r.text.size() + 1;
      piece p;
      p.text = r.text;
      p.ms = r.id.ms();
      p.number = next_number(r.id);
      pieces.push_back(p);
    }
    if (!pieces.empty()) {
      CO_TRY(co_await add(pieces, topic, to));
    }
    co_return result<>{};
  }

  // Keeps numbers distinct even if two IDs share their millisecond and their leading random bits.
  std::uint64_t next_number(const ulid& id) {
    if (id == last_id_) return last_number_;
    const bool follows = id > last_id_ && id.ms() == last_id_.ms();
    last_number_ = std::max(ordinal_of(id), follows ? last_number_ + 1 : 0);
    last_id_ = id;
    return last_number_;
  }

  env::awaitable<result<>> add(std::vector<piece>& pieces, std::string_view topic, sink& to) {
    position nowhere;
    const stream_number stream = stream_of(topic, to);
    const auto added = co_await to.add(stream, pieces, std::move(nowhere));
    if (!added) co_return added.error();
    status_.lines += pieces.size();
    for (const piece& p : pieces) status_.bytes += p.text.size() + 1;
    pieces.clear();
    co_return result<>{};
  }

  stream_number stream_of(std::string_view topic, sink& to) {
    const auto known = streams_.find(topic);
    if (known != streams_.end()) return known->second;
    origin of;
    of.topic = topic.empty() ? how_.topic : std::string(topic);
    of.identity = go_identity;
    return streams_.emplace(std::string(topic), to.open(of)).first->second;
  }

  env::environment env_;
  go_data_options how_;
  std::uint64_t since_ms_ = 0;
  std::optional<grep::text_piece> piece_;
  std::map<std::string, stream_number, std::less<>> streams_;  // Keyed by topic.
  ulid last_id_;
  std::uint64_t last_number_ = 0;
  bool looked_ = false;  // True once the first lines have been checked for topics.
  std::uint64_t old_ = 0;
  std::uint64_t broken_ = 0;
  std::set<std::string> unreadable_files_;
  source_status status_;
};

}  // namespace

result<std::vector<std::string>> find_go_data(env::filesystem& fs, const std::string& directory) {
  std::vector<std::string> all;
  TRY(find_below(fs, directory, 0, all));
  if (!all.empty()) return all;
  return fail(errc::not_found,
              "no data from the original OK Log was found in " + directory +
                  ". Specify the directory that was its -store.path or -ingest.path");
}

std::unique_ptr<go_data_input> make_go_data_input(env::environment env, go_data_options options) {
  return std::make_unique<go_data>(env, std::move(options));
}

}  // namespace oklog::input
