// The receiver: the one open batch that the lines of all connections go into, and the sealed
// batches that wait to be written.
//
// Loop thread only; pure memory. Each batch has a serial number, counted from 1: a connection knows
// the serial of the batch that holds its last line, and the ingest log says up to which serial
// everything is written (in the page cache) or synced (on disk). That pair is every promise there
// is.
//
// A batch is sealed at 256 KiB of text, at 50 ms of age, and at a sync point, which seals only a
// batch that holds waiting durable lines (rule K26). What a session brings as a large block is a
// batch by itself, and keeps its compressed text; the records of small blocks join the open batch,
// so that a thousand quiet agents do not make a thousand tiny blocks a second.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "oklog/base/time.h"
#include "oklog/ingest/metrics.h"
#include "oklog/record/batch.h"
#include "oklog/record/splitter.h"
#include "oklog/record/text_filter.h"
#include "oklog/record/topic.h"

namespace oklog::ingest {

// fast: written within 50 ms. durable: on disk before more is read from that connection. grouped:
// on disk, too, but the sender goes on meanwhile, so that a sync may wait a moment for others.
enum class modality { fast, durable, grouped };
enum class topic_mode { fixed, dynamic };

inline constexpr duration batch_age_max = std::chrono::milliseconds(50);
inline constexpr std::uint64_t unwritten_bytes_max = 16 * 1024 * 1024;
// A sync for grouped records alone begins so long after the first of them, or at so many bytes.
inline constexpr duration group_age_max = std::chrono::milliseconds(5);
inline constexpr std::uint64_t group_bytes_max = 1024 * 1024;
// Blocks from there on are kept as they came.
inline constexpr std::size_t whole_block_bytes_min = 64 * 1024;  // of text

struct receiver_options {
  std::size_t line_bytes_max = line_bytes_max_default;
  std::string topic{default_topic};  // of every line, or of those that name none
  topic_mode mode = topic_mode::fixed;
  std::size_t topics_an_hour = 10'000;  // that lines may name; others go to `topic` whole
  // What is stored of plain lines; null: all as it came. Whoever brings records has asked it.
  std::shared_ptr<const text_filter> filter;
};

class line_screen;
class topic_quota;
using batch_ptr = std::shared_ptr<const batch>;

struct sealed_batch {
  std::uint64_t serial = 0;
  batch_ptr records;
  bool durable = false;                           // somebody waits until it is on disk
  std::shared_ptr<const std::string> text_frame;  // compressed, as it came; null: not yet
};

// What holds for all that one sender brings.
struct sender_terms {
  modality how = modality::fast;
  labels_ptr labels;  // of its stream; may be null
};

class receiver {
 public:
  // `metrics` must outlive it.
  receiver(receiver_options options, ingest_metrics& metrics);
  ~receiver();

  const receiver_options& options() const { return options_; }

  // False at 16 MiB received and not yet written: read from no connection.
  bool may_read() const { return unwritten_bytes() < unwritten_bytes_max; }
  // Memory, not only text: runs and topics count too.
  std::uint64_t unwritten_bytes() const;

  // Seals the open batch where it is not empty.
  void seal();
  // The same, only where it is 50 ms old.
  void seal_aged(boot_time now);
  // The same, only where it holds lines for which a sync is due.
  void seal_waiting(boot_time now);
  // Makes the open batch due within `group_age_max`, because a sender waits until it is written.
  void seal_soon(boot_time now) { open_due_ = std::min(open_due_, now + group_age_max); }

  std::uint64_t next_serial() const { return open_serial_; }  // of what comes next
  bool open_empty() const { return open_->empty(); }
  ulid open_min() const { return open_->min(); }  // ulid_max while it is empty
  // When the open batch must be sealed; boot_time::max() while it is empty.
  boot_time seal_due() const;
  // When the next sync should begin; boot_time::max() while nobody waits for one.
  boot_time sync_due() const;

  // Sealed, oldest first, serials without gaps. They stay here (for queries, and should the write
  // fail) until drop_written().
  const std::deque<sealed_batch>& sealed() const { return sealed_; }
  // Those up to `serial` are in a file.
  void drop_written(std::uint64_t serial);

  // A copy of the open batch; nullptr while it is empty.
  batch_ptr copy_open() const;

  // Told of every batch when it is sealed: live streams. Called on the loop, must not block.
  void on_sealed(std::function<void(const batch_ptr&)> watch) { watch_ = std::move(watch); }

  // It sees what add_block() is given, and must stay until it is replaced. May be null.
  void set_screen(line_screen* screen) { screen_ = screen; }
  // Whether the records from this one on have to come by add_block().
  bool screens(const ulid& first) const;

  // For line_source. Ids go up from `first`; each returns the serial that holds the last record.
  std::uint64_t add_lines(const ulid& first, std::string_view topic, std::string_view lines,
                          std::uint32_t count, const sender_terms& from, boot_time now);
  std::uint64_t add_record(const ulid& id, std::string_view topic, std::string_view text,
                           bool continuation, const sender_terms& from, boot_time now);
  // Records that have their ids, and labels, already; `text_frame` is their text, compressed, or
  // empty where that is still to be done. `again`: they were sent before. 0: the screen kept none.
  // REQUIRES: not empty.
  std::uint64_t add_block(batch records, std::string text_frame, modality how, boot_time now,
                          bool again = false);

  void count_split_line() { metrics_->split_lines.add(); }
  void count_cut_line() { metrics_->cut_lines.add(); }
  void count_forbidden_line() { metrics_->forbidden_lines.add(); }
  void count_line_without_topic() { metrics_->lines_without_topic.add(); }
  // Whether a line of that moment may have it. False, counted: too many others came in that hour.
  bool admits_topic(std::string_view topic, std::uint64_t ms);
  // The same for a line that is refused otherwise, and so is not counted.
  bool reserve_topic(std::string_view topic, std::uint64_t ms);

 private:
  void begin_record(modality how, boot_time now);
  void begin_record(const ulid& id, std::string_view topic, const sender_terms& from,
                    boot_time now);
  void push_sealed(batch_ptr records, bool durable, std::shared_ptr<const std::string> text_frame);

  receiver_options options_;
  ingest_metrics* metrics_;
  std::unique_ptr<topic_quota> topics_;
  std::unique_ptr<batch> open_;
  std::uint64_t open_serial_ = 1;
  bool open_durable_ = false;
  std::uint32_t sealed_durable_ = 0;
  boot_time open_due_{};
  boot_time open_sync_due_{};  // where it is durable
  std::deque<sealed_batch> sealed_;
  line_screen* screen_ = nullptr;
  std::uint64_t sealed_bytes_ = 0;
  std::function<void(const batch_ptr&)> watch_;
};

}  // namespace oklog::ingest
