// What was sent in a history, what was promised of it, and what has been seen of it since: what the
// judges compare answers and disks with. A line goes by its number, the first in its text. It may
// be sent several times; each time that arrives it becomes a record with an id of its own. Pure.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/result.h"
#include "oklog/base/time.h"
#include "oklog/base/ulid.h"

namespace oklog::history {

inline constexpr std::size_t line_digits = 7;  // of its number

// What a sender was told by the close of its connection.
enum class promise { none, in_page_cache, on_disk };

// In place of an ingester's number: a forwarder sends it, to whom it likes.
inline constexpr std::size_t by_agent = 1000;

struct sent_line {
  std::string text;  // of the record
  std::string topic;
  std::string host;  // its label, if it has one
  std::string app;   // likewise
  std::uint64_t batch = 0;
  unsigned times_sent = 0;
  unsigned repeats = 0;            // times that it was sent again with the same id
  std::size_t ingester = 0;        // the last one that it was sent to
  std::int64_t not_before_ms = 0;  // the least time that its records may bear
  promise kept = promise::none;    // at that one
  duration kept_since{};           // when the sender saw the close
  bool lost = false;               // the only disk that had it is gone, as the judge knows
  bool released = false;           // nobody owes it any more
  bool given_up = false;           // by hand, with the only disk that had it
  duration heard_since{};          // when all stores knew that its ingester was there
  bool with_stranger = false;      // its only copy was made by a node that others did not know
  // Records of it that were seen, and since when an ingester has let go of them: from then on the
  // stores have promised to keep them.
  struct record {
    ulid id;
    std::optional<duration> committed;
    bool listed = false;  // by an erasure on some disk: it may be missing
    // Erasures because of which answers must not have it, and since when.
    std::map<ulid, duration> erased = {};
    // The same for erasures that were not confirmed. They bind only the nodes that have them.
    std::map<ulid, duration> unconfirmed = {};
    bool is_only_announced = false;  // True until the record has been seen in the cluster.
  };
  std::vector<record> records;
};

// What an erasure asks of lines that arrive later (rule E2).
struct open_question {
  std::function<bool(const sent_line&)> wants;
  ulid from;
  ulid to;
  bool takes(const sent_line& line, const ulid& id) const {
    return id >= from && id <= to && wants(line);
  }
};

class ledger {
 public:
  // A new line of that batch; its number.
  std::uint64_t add(std::uint64_t batch, const std::string& topic, std::string_view words);
  // The same with any text around the number. REQUIRES: no digit before it, unless "line=n" is.
  std::uint64_t add(std::uint64_t batch, const std::string& topic, std::string_view before,
                    std::string_view after);
  void sent(std::uint64_t number, std::size_t ingester, std::int64_t not_before_ms);
  // `heard`: all stores knew then that its ingester was there.
  void kept(std::uint64_t number, promise how, duration now, bool heard = true);
  // Whether there are lines that it keeps, and of which that is not true yet; now it is.
  bool has_unheard(std::size_t ingester) const { return unheard_.contains(ingester); }
  void kept_by_stranger(std::uint64_t number);
  void heard(std::size_t ingester, duration now);
  // Returns true if a record has expired. An agent whose block was never acknowledged then gives
  // its lines new IDs (rule K5). This may be null.
  std::function<bool(const sent_line&, const ulid&)> has_expired;
  // Error: corruption, where the line has more records than it was sent times.
  result<> seen(std::uint64_t number, const ulid& id);
  // Notes the ID that a sender has given to a line. A drop rule may still discard that record.
  result<> announced(std::uint64_t number, const ulid& id);
  result<> committed(std::uint64_t number, const ulid& id, duration now);
  // Nobody has it any more, and nobody is to blame.
  void release(std::uint64_t number);
  // The same, but the cluster has to say in its answers that an ingester is missing, until an
  // operator has said that it is not coming back.
  void lose(std::uint64_t number) { lines_[number].lost = true; }
  void release_lost(const std::set<std::uint64_t>& lines);
  void release_lost();  // all
  // A record was lost, and an operator has accepted that: answers must say so.
  void give_up(const ulid& id);
  // A record may be gone without a word.
  void drop(const ulid& id);
  // The same for a line of which nobody has seen a record.
  void drop_unseen(std::uint64_t number);
  void label(std::uint64_t number, std::string host, std::string app = {}) {
    lines_[number].host = std::move(host);
    lines_[number].app = std::move(app);
  }
  void repeated(std::uint64_t number) { ++lines_[number].repeats; }

  // Erasures. REQUIRES of `list` and `erase`: the record was seen.
  void ask(open_question q) { questions_.push_back(std::move(q)); }
  void list(const ulid& id) { record_of(id).listed = true; }
  void erase(const ulid& id, const ulid& erasure, duration now);
  void erase_unconfirmed(const ulid& id, const ulid& erasure, duration now) {
    record_of(id).unconfirmed.try_emplace(erasure, now);
  }
  // Whether an erasure may have taken the record; the same of any record of the line.
  bool may_be_erased(const sent_line& line, const ulid& id) const;
  bool may_be_erased(const sent_line& line) const;
  bool may_be_erased(const ulid& id) const;
  // Whether answers must not have it.
  bool is_erased(const ulid& id) const;

  // Rule K36. From `now` on a rule may drop such lines; after end_drops(), no new ones.
  void allow_drops(std::function<bool(const sent_line&)> selects, duration now);
  void end_drops() { droppable_ = lines_.size(); }
  // Never if a record has been seen for each time that it was sent, unless it was repeated.
  bool may_be_dropped(std::uint64_t number) const;
  std::uint64_t dropped_lines() const;

  std::size_t size() const { return lines_.size(); }
  const sent_line& operator[](std::uint64_t number) const { return lines_[number]; }
  std::uint64_t times_sent() const { return times_sent_; }
  std::uint64_t kept_lines() const { return kept_lines_; }
  std::uint64_t released_lines() const { return released_; }

  // The line that a record's text is. Error: corruption, where nobody ever sent it.
  result<std::uint64_t> identify(std::string_view text) const;
  // Null if nobody has seen that record.
  const sent_line* line_of(const ulid& id) const;
  // Returns the IDs of the known records that lie strictly between the two, in ascending order.
  std::vector<ulid> records_between(const ulid& low, const ulid& high) const;
  // Whether what was promised by `when` says that some record of the line is to be found.
  bool owed(std::uint64_t number, duration when) const;
  // Whether answers owe it: of what nobody has heard they can say nothing.
  bool answers_owe(std::uint64_t number, duration when) const {
    return owed(number, when) && lines_[number].heard_since <= when;
  }

 private:
  sent_line::record& record_of(const ulid& id);

  std::vector<open_question> questions_;
  std::vector<sent_line> lines_;
  std::map<ulid, std::uint64_t> numbers_;  // of the lines of records
  std::set<std::size_t> unheard_;          // ingesters
  std::uint64_t times_sent_ = 0;
  std::uint64_t kept_lines_ = 0;
  std::uint64_t released_ = 0;
  std::vector<std::pair<std::function<bool(const sent_line&)>, duration>> drop_rules_;
  std::uint64_t droppable_ = ~0ULL;  // lines with lower numbers
};

}  // namespace oklog::history
