// A delivery holds the lines of one request or message from a third-party shipper. A decoder adds
// the entries, and this class assigns their IDs, labels and timestamps. It does no I/O, so it can
// run on the thread pool.
//
// A shipper retries the whole request, so every ingester must give the same request the same IDs. A
// ULID consists of the event's time, a stream derived from the sender, topic and labels, and a
// sequence number derived from the request's key and the position in the request. The key is the
// sender's ID for the request. If there is no such ID, the key is the hash of the body, provided
// that it has at least two entries and sub-second timestamps. Requests without a key can be
// identical without being retries, so their records are numbered on arrival and are stored twice if
// sent twice. For Loki and OTLP, the time within the millisecond replaces the position (see
// timed_sequences.h). For lines whose timestamps are replaced, see replaced_ids.h.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "oklog/base/result.h"
#include "oklog/record/batch.h"
#include "oklog/record/labels.h"
#include "oklog/record/pushed_labels.h"
#include "oklog/record/splitter.h"
#include "oklog/record/text_filter.h"
#include "oklog/record/topic_template.h"

namespace oklog::intake {

inline constexpr std::uint64_t ns_per_ms = 1'000'000;
inline constexpr std::uint64_t ns_per_second = 1'000'000'000;

// A delivery describes at most this many faults. An HTTP request with that many is rejected.
inline constexpr std::size_t faults_max = 100'000;

// The settings that apply to all entries of a delivery. Times are in Unix milliseconds.
struct delivery_options {
  std::string topic;
  std::string sender;  // The sender's name and address, so that no two senders share a stream.
  std::vector<label> labels;  // Default labels, which a stream can override.
  // If set, this replaces the `sender` label, or removes it if empty. If unset, the label is kept.
  std::optional<std::string> signature;
  std::uint64_t now_ms = 0;
  // A timestamp outside this range is replaced.
  std::uint64_t since_ms = 0;
  std::uint64_t latest_ms = 0;
  // If set, this returns a topic's own retention cutoff, which applies if it is after `since_ms`.
  std::function<std::uint64_t(std::string_view topic)> topic_since_ms;
  std::size_t line_bytes_max = line_bytes_max_default;
  // These fields keep the IDs of records that are numbered on arrival unique. `salt` is random per
  // process. `numbered` counts such records and must outlive the delivery. It may be null if this
  // is the only delivery.
  std::uint64_t salt = 0;
  std::atomic<std::uint64_t>* numbered = nullptr;
  // True if all nodes support cluster::exact_pushes_format. Otherwise, a retry may reach an older
  // node, so IDs, labels and text must match those that the older node would produce.
  bool exact = false;
  // Unset if an older node would misread an added origin (rule K75). An entry with an earlier
  // timestamp may already be stored without an origin, so a retry must keep its ID.
  std::optional<std::uint64_t> origins_since_ms;
  const text_filter* filter = nullptr;  // Optional. It must outlive the delivery.
  // Derives each stream's topic from its labels. A stream that has none of the template's labels
  // uses `topic`, if that is set.
  std::optional<topic_template> topics;
  std::string tenant;  // If not empty, `topics` uses this value for `tenant`.
};

// The number of entries that were rejected because of their topics, and one of those topics.
struct withheld_entries {
  std::uint64_t entries = 0;
  std::string topic;
};

// The zero-based position of an invalid entry and the reason why it is invalid. The reason never
// quotes the sender's data.
struct fault {
  std::uint64_t entry = 0;
  std::string why;
  friend bool operator==(const fault&, const fault&) = default;
};

class delivery {
 public:
  // The hash of `body` becomes the request's key unless set_key() is called. `body` must stay valid
  // until finish() returns.
  explicit delivery(delivery_options terms, std::string_view body = {});

  // Sets the sender's own ID for this request, which stays the same in a retry.
  void set_key(std::string_view key) { key_ = key; }
  // Marks this delivery as one of several pieces of a request, after pieces that have produced
  // `records` records. The pieces share the request's key, and their IDs are consecutive.
  void set_piece_offset(std::uint64_t records) { piece_offset_ = records; }
  // Keeps sub-millisecond precision if exact() is true. This costs about four bytes per line.
  void keep_fine_times() { keeps_fine_times_ = true; }
  // Gives lines without a valid timestamp their exact arrival time, even though a retry of these
  // lines is then not recognised. Use this if the sender has asked for the arrival time.
  void use_exact_arrival_time() { uses_exact_arrival_ = true; }
  // Reserves memory for the text. Use this if there is no body to estimate the size from.
  void reserve(std::size_t bytes) { text_.reserve(bytes); }
  // Makes the label `tag` the origin of all further streams. Their IDs do not change.
  void use_tags_as_origins() { has_tag_origins_ = terms_.origins_since_ms.has_value(); }
  // Returns true if an entry with this time (see add()) may go into the stream of its origin.
  bool may_have_origin(std::uint64_t ns) const;
  // Returns true if an origin has been passed to open_stream().
  bool has_origin_streams() const { return has_origin_streams_; }
  // Sets the labels for all following entries.
  void set_labels(std::vector<label> labels);
  // Decoders that switch streams often should open each stream once and select it with go_on_in().
  // Each `origin` is a stream of its own, so pass one only if may_have_origin() returns true.
  std::uint32_t open_stream(std::vector<label> labels, const pushed_origin& origin = {});
  void go_on_in(std::uint32_t stream);

  // Adds a copy of an entry. `text` may contain newlines, but a trailing newline is dropped. `ns`
  // is the event's time in Unix nanoseconds, or 0 if it is unknown. `id` is the entry's own ID,
  // such as a document's _id, which stays the same in a retry. If `id` is a ULID, the record's ID
  // is the same whoever sends it. `added` is the position of the metadata within `text`.
  void add(std::string_view text, std::uint64_t ns = 0, std::string_view id = {},
           const added_part& added = {});
  // Records `count` invalid entries as one fault, with the reason for rejecting them.
  void refuse(std::string why, std::uint64_t count = 1);
  // Counts an entry without content, such as an empty line. Such an entry is not an error.
  void skip() { ++entries_; }
  // Counts an entry that gets its arrival time because its date is invalid or ambiguous.
  void count_unusable_date() { ++unusable_dates_; }
  // Counts an entry whose time zone had to be guessed, or whose time no zone explains.
  void count_doubtful_date() { ++doubtful_dates_; }
  // Records that a label was dropped or shortened because of the limits in labels.h.
  void note_cut_label(std::string_view name);

  // Returns true if topics are derived from this label, in which case a decoder must not drop it.
  bool decides_topic(std::string_view label_name) const;
  // Drops the streams whose topics `wanted` rejects. The IDs of the other records do not change.
  withheld_entries keep_topics(const std::function<bool(std::string_view)>& wanted);
  // Returns true if a retry would produce the same records, however late it arrives. Call this only
  // before finish().
  bool is_repeatable() const;
  // Returns a hash that identifies the request if a retry produces the same records only when it is
  // given the same first arrival time. Otherwise, returns nullopt. Call this only before finish().
  std::optional<std::uint64_t> arrival_key() const;
  // Sets the time at which an earlier attempt of this request arrived. The default is now_ms().
  void set_first_arrival(std::uint64_t ms) { first_arrival_ms_ = ms; }

  bool exact() const { return terms_.exact; }
  std::uint64_t now_ms() const { return terms_.now_ms; }
  std::uint64_t entries() const { return entries_; }
  std::uint64_t accepted() const { return entries_ - refused_ - withheld_; }
  std::uint64_t refused() const { return refused_; }
  // Returns the number of records that the entries will produce. Call this only before finish().
  std::uint64_t record_count() const;
  const std::vector<fault>& faults() const { return faults_; }
  bool too_many_faults() const { return faults_.size() >= faults_max; }
  // Returns the number of records whose timestamps were out of range and were replaced.
  std::uint64_t redated() const { return redated_; }
  std::uint64_t unusable_dates() const { return unusable_dates_; }
  std::uint64_t doubtful_dates() const { return doubtful_dates_; }
  // Returns the number of entries that are stored in pieces because they are too long.
  std::uint64_t split() const { return split_; }
  std::uint64_t bytes() const { return bytes_; }
  const std::vector<std::string>& cut_labels() const { return cut_labels_; }

  // Converts all entries into records, in batches of one block each. After this call, no entries
  // may be added and the body is no longer needed.
  void finish();
  // Calls finish(), and returns the batches. Call it only once.
  std::vector<batch> take_records();

 private:
  struct stream {
    labels_ptr labels;
    std::uint64_t keyed = 0;       // For records with an entry ID or a request key.
    std::uint64_t any_sender = 0;  // For records whose ID does not depend on the sender.
    std::uint64_t sequential = 0;  // For records that are numbered on arrival.
    std::string topic;
    std::uint64_t since_ms = 0;  // An earlier timestamp is replaced.
    std::uint64_t entries = 0;   // 0 once keep_topics() has dropped the stream.
    std::uint64_t bytes = 0;
    std::uint64_t newest_kept_ms = 0;
    // The sender's first timestamp among the replaced entries that have no ID of their own.
    std::uint64_t first_replaced_ns = 0;
    std::optional<ulid> next_replaced;  // The ID of the next such entry.
  };
  struct entry {
    std::size_t begin = 0;  // The offset in `text_`.
    std::size_t size = 0;
    std::uint64_t ms = 0;
    std::uint64_t ns = 0;  // The timestamp that the sender gave.
    std::uint64_t id = 0;  // 40 bits of the hash of the entry's own ID, or 0 if it has none.
    std::uint32_t stream = 0;
    bool any_sender = false;

    bool is_replaced() const { return ms != ns / ns_per_ms; }
  };

  std::string topic_of(const std::vector<label>& labels) const;
  std::uint64_t date(std::uint64_t ns);
  std::optional<std::uint64_t> key() const;
  std::uint32_t records_of(const entry& e) const;
  bool has_varied_fine_times() const { return fine_ && varied_; }
  bool has_repeatable_replacement(const entry& e) const;
  std::uint64_t first_sequence(std::optional<std::uint64_t> keyed) const;
  ulid take_replaced_id(const entry& e, std::uint64_t stream_id, std::uint64_t request_key);
  void add_records(const entry& e, ulid first);
  std::vector<std::uint64_t> fine_sequences(std::optional<std::uint64_t> keyed,
                                            std::uint64_t number) const;

  delivery_options terms_;
  std::string_view body_;
  std::string key_;
  std::optional<std::uint64_t> piece_offset_;
  std::optional<std::vector<label>> last_labels_;  // Unset after go_on_in().
  std::optional<std::uint32_t> stream_;
  std::vector<stream> streams_;
  // The key encodes the sender, topic and labels. It includes the topic because the topic may come
  // from a label that was dropped from the label set to stay within its limits.
  std::map<std::string, std::uint32_t> by_identity_;
  std::string text_;
  std::string room_;         // The filter's buffer.
  std::uint64_t bytes_ = 0;  // The size of the accepted text. Still valid after finish().
  std::vector<entry> taken_;
  added_parts added_;  // Indexed like `taken_`.
  std::vector<batch> records_;
  std::vector<fault> faults_;
  std::vector<std::string> cut_labels_;
  std::uint64_t entries_ = 0;
  std::uint64_t refused_ = 0;
  std::uint64_t withheld_ = 0;
  std::uint64_t redated_ = 0;
  std::uint64_t split_ = 0;
  std::uint64_t unusable_dates_ = 0;
  std::uint64_t doubtful_dates_ = 0;
  std::uint64_t first_arrival_ms_;
  bool keeps_fine_times_ = false;
  bool uses_exact_arrival_ = false;
  bool has_tag_origins_ = false;
  bool has_origin_streams_ = false;
  bool fine_ = false;    // True if any timestamp has sub-second precision.
  bool varied_ = false;  // True if the entries do not all have the same timestamp.
};

// A decoder adds each valid entry of a body to a delivery. If the body as a whole is malformed, it
// fails with errc::invalid and reports the position.
using decoder = std::function<result<>(std::string_view body, delivery& to)>;

}  // namespace oklog::intake
