// Tracks which firing notifications may have reached a receiver and have not been resolved there,
// whichever node sent them (rule A2).
//
// An alert's record cannot do this, because it holds only one start time. After a network split or
// a crash, two nodes may have sent the same alert with different start times, and so with different
// IDs. An alert can also fire again before its resolution was delivered. This code does no I/O.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "features/standing/alert_source.h"

namespace oklog::standing {

// A notification is given up if it cannot be delivered for this long after its alert has ended.
inline constexpr std::int64_t undelivered_resolution_kept_ms = 86'400'000;

class announcement_log {
 public:
  // `writer` must be unique, such as a random number. `source` must outlive this object.
  announcement_log(const alert_source& source, std::uint64_t writer);

  void load(const announcement_map& saved);
  // Closes the alerts that an older version has resolved. Call this once the saved state is loaded.
  void close_resolved_by_older_version();

  // Call this before each attempt to send a firing notification. Returns true if it has added an
  // announcement, which should be saved first.
  bool announce(const pending_notice& firing);
  // Call this when a firing notification was accepted, so that a reminder is announced again.
  void note_delivered(const pending_notice& firing, std::int64_t since);
  // Returns the keys to pass to close() once the receiver has accepted a resolution.
  std::vector<std::string> open_keys(const pending_notice& resolution, std::int64_t since) const;
  void close(const std::vector<std::string>& keys);

  // Returns the resolutions that are due, apart from those in the source's own `pending` list.
  std::vector<pending_notice> leftovers(const std::vector<pending_notice>& pending) const;
  // Gives up on old resolutions, and forgets the announcements that no longer matter.
  void forget_old(std::int64_t now);

  // Returns the new announcements, which must reach the local disk even if no other store responds.
  announcement_map take_unwritten();
  void note_written(bool has_succeeded) {
    is_writing_ = false;
    has_write_failed_ = !has_succeeded;
  }
  bool has_write_failed() const { return has_write_failed_; }
  bool is_written() const { return unwritten_.empty() && !is_writing_; }

  announcement_map take_changes();
  announcement_map everything() const;
  // Call this once the result of take_changes() is saved, or if it cannot be saved.
  void note_saved() { is_saving_ = false; }
  bool is_saved() const { return changes_.empty() && !is_saving_; }

 private:
  using alert_id = std::tuple<alert_key, std::string, std::int64_t>;  // Key, receiver and start.
  struct sent_alert {
    std::map<std::string, std::uint64_t> stages;  // These are keyed like `announcement_map`.
    std::string undelivered_key;  // This job's announcement, until the notification is accepted.
    std::int64_t ended_ms = 0;    // When this job first saw that the alert is not firing.
    bool has_stage(std::uint64_t stage) const;
  };

  alert_id id_of(const pending_notice& news, std::int64_t since) const;
  void set_stage(const alert_id& id, const std::string& key, std::uint64_t stage);
  void set_open_stages(const alert_id& id, std::uint64_t stage);
  bool is_covered_by_firing_alert(const alert_id& id) const;

  const alert_source& source_;
  std::vector<std::string> targets_;  // The receivers' keys in alert_record::told.
  std::string key_prefix_;
  std::uint64_t announcements_ = 0;
  std::map<alert_id, sent_alert> alerts_;
  std::map<std::string, alert_id> ids_;  // The alert of each key.
  announcement_map changes_;
  bool is_saving_ = false;
  announcement_map unwritten_;
  bool is_writing_ = false;
  bool has_write_failed_ = false;
};

}  // namespace oklog::standing
