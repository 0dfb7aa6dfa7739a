// Who must be accounted for: every store and every ingester that may hold records which nobody else
// has. Membership says who is there now; the roster says who counts, also after a restart, also
// when it is dead (rules K14-K16, K19). Each store keeps it on disk, and stores exchange it.
//
// Merging two rosters is a union: each store alone changes its own entry, by a higher epoch or
// revision; what others find out about it only ever grows. So rosters may be exchanged in any
// order, any number of times. Pure.
//
// A store's life:
//   known -> admitted: counts as a replica, once enough others have its entry on disk (K14)
//   -> gone: held for lost by others, each for itself, after a long absence; its copies are made
//      anew. Where it comes back it takes a new epoch, and is admitted anew
//   -> retired: every other store has proved that nothing depends on it (K15). Missed no more
#pragma once

#include <algorithm>
#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "oklog/base/topic_floors.h"
#include "oklog/base/ulid.h"
#include "oklog/base/window.h"
#include "oklog/cluster/abilities.h"
#include "oklog/cluster/column_choice.h"
#include "oklog/cluster/sites.h"

namespace oklog::cluster {

inline constexpr std::size_t roster_entries_max = 16 * 1024;  // stores, and ingesters
inline constexpr std::size_t roster_gone_max = 1024;          // that one store names, each list
inline constexpr std::uint64_t low_water_step_ms = 60'000;    // a smaller rise is not told
// Where there are more than so many ingesters, those that are away are forgotten once all that they
// may have taken has been too old for so long: gossip has forgotten them by then. While there is
// room they are kept, for stores that were away for longer still.
inline constexpr std::size_t ingesters_kept = 1024;
inline constexpr std::uint64_t ingester_forgotten_ms = 48 * 3'600'000;
// So long after all that a lost store may have held is too old, its loss is no more than a name.
inline constexpr std::uint64_t loss_forgotten_ms = 48 * 3'600'000;

// A store in one of its lives.
struct store_life {
  ulid id;
  std::uint64_t epoch = 0;
  friend auto operator<=>(const store_life&, const store_life&) = default;
};

struct store_entry {
  ulid id;
  std::uint64_t epoch = 1;
  std::uint64_t revision = 0;  // goes up with each change, hour and start: each one process's
  std::uint64_t starts = 0;    // of its process, from its directory (K16)
  std::uint8_t factor = 1;     // the copies that it is set to make
  std::uint8_t proved = 1;     // copies that its last clean pass found of all that it holds
  bool admitted = false;
  // It has met all that it was told of, or had the roster of a store that had: from here on its
  // roster names everybody that counts. Two new stores that know each other alone may lack others.
  bool introduced = false;
  bool draining = false;
  bool full = false;             // its disk, for as long as others wait before they repair (K7)
  std::uint64_t floor = 0;       // of all topics, retention has removed windows below this (K12)
  std::string api;               // where it was last, "host:port"
  std::vector<store_life> gone;  // whom it holds for lost; ascending
  std::vector<store_life> clean_knew;  // roster::lost() when its last clean pass began
  // The last of its starts that found damaged files of unknown content in its way (K20), or was in
  // another site than the one before (K38): what others had proved by then may not hold. 0: none.
  std::uint64_t damaged_start = 0;
  // Of the others, where it is not 0, when its last clean pass began.
  std::map<ulid, std::uint64_t> clean_saw;
  // The directory in which its node's own ingester may keep what nobody has consumed; 0: none does.
  // Where that node comes with another one, this one is missed as an ingester of its own.
  ulid queue;
  std::uint64_t queue_starts = 0;  // of that directory: one with fewer is an older copy
  formats reads = 0;               // at rest, since its last start (K30)
  std::uint64_t retain_ms = 0;     // it keeps no topic for longer; 0: it does not say
  column_choice columns = column_choice::none;
  column_choice templates = column_choice::none;
  // Once it has had rules for topics, or a bucket. Before, `floor` says it all.
  std::optional<removal_floors> removed;
  std::optional<size_cuts> cuts;  // set once its limit on size has cut a time short
  std::string site;
  site_proof spread = site_proof::none;
  std::string name;  // The node's name, which gossip forgets a day after the node went down.

  removal_floors floors() const { return removed.value_or(removal_floors::all_below(floor)); }
  store_life life() const { return {id, epoch}; }
  void withdraw_site_proof() { spread = std::min(spread, site_proof::withdrawn); }
  bool holds_for_gone(const store_life& s) const;
  bool add_gone(const store_life& s);  // false where it was there, or there are too many
  friend bool operator==(const store_entry&, const store_entry&) = default;
};

// What an ingester last said of the oldest that it may still hold unconsumed. The later statement
// holds, also where it is the lower one: a clock may go back.
struct low_water {
  std::uint64_t starts = 0;     // of its node
  std::uint64_t uptime_ms = 0;  // of that process, when it said so
  std::uint64_t ms = 0;         // unix
  // What an ingester says goes up all the time: a store takes it down in steps. What others have
  // taken down is merged as it is, so that all come to the same.
  bool worth_saying(const low_water& before) const;
  friend auto operator<=>(const low_water&, const low_water&) = default;
};

// The same once it is not there, from a store that had heard it so shortly before that no older
// record can have been acknowledged since (rule K27, heard_marks.h). Only in the incarnation in
// which it went: once it is back, it holds for nothing.
struct last_word {
  std::uint64_t incarnation = 0;
  std::uint64_t uptime_ms = 0;
  std::uint64_t ms = 0;
  friend auto operator<=>(const last_word&, const last_word&) = default;
};

struct ingester_entry {
  ulid id;
  std::uint64_t starts = 0;
  // Nothing of it is missed: it left and kept nothing back, or was given up by hand. It counts
  // again once it is seen in a later incarnation, be it a new process or one that was only cut off.
  bool handed_over = false;
  std::uint64_t incarnation = 0;  // by gossip, when the two above were written down
  std::uint64_t away_ms = 0;      // when it was last there, unix; 0: it is. Gossip forgets the dead
  cluster::low_water low_water;
  std::uint64_t given_up_ms = 0;  // by hand, when; 0: never
  std::string api;
  std::uint64_t queue_starts = 0;  // where it is the directory of an ingeststore that is not there
  formats reads = 0;               // it, too, may take records that its source has dated
  cluster::last_word last_word;
  bool stopped = false;  // True if it stopped cleanly with a queue, and so receives no more lines.
  std::uint64_t returned_ms = 0;  // The last `given_up_ms` after which its queue came back.
  std::string name;               // The same as store_entry::name.
  bool is_lost() const { return given_up_ms > returned_ms; }
  // Nothing older may be missing with it, unix ms; 0: anything may.
  std::uint64_t oldest_ms() const;
  friend bool operator==(const ingester_entry&, const ingester_entry&) = default;
};

struct retirement {
  std::uint64_t epoch = 0;  // the last life that nothing depends on
  // When its loss was accepted by hand. 0: nothing is lost, or what was is past retention.
  std::uint64_t loss_ms = 0;
  // Nothing was lost then all the same: others had a copy of all that it held.
  bool elsewhere = false;
  std::uint64_t returned_ms = 0;  // The last `loss_ms` after which the store came back.
  bool is_lost() const { return loss_ms > returned_ms && !elsewhere; }
  friend bool operator==(const retirement&, const retirement&) = default;
};

class roster {
 public:
  const std::map<ulid, store_entry>& stores() const { return stores_; }
  const std::map<ulid, ingester_entry>& ingesters() const { return ingesters_; }
  const std::map<ulid, retirement>& retirements() const { return retired_; }

  // nullptr where it is not known.
  const store_entry* store(const ulid& id) const;
  // Returns the name of the node with this ID, or an empty string if it is unknown.
  std::string node_name(const ulid& id) const;
  bool retired(const store_life& s) const;
  // Of the counted stores but `but`, where it is not 0.
  std::map<ulid, std::uint64_t> damaged_starts(const ulid& but) const;
  // Whether all other counted stores have proved since the last damaged start of `own` that what
  // they hold is on two stores or more: whatever it lost is, too (K20). False without others.
  bool proved_since_damage(const ulid& own) const;
  // Whether answers must account for it: known, and not retired.
  bool counts(const ulid& id) const;
  std::vector<const store_entry*> counted() const;
  // Whether it is retired, or some store holds it for gone.
  bool given_up(const store_life& s) const;
  // Whose loss was accepted by hand. What others have proved to have enough copies may have had one
  // there. Ascending.
  std::vector<store_life> accepted_losses() const;
  // All that a clean pass of `own` must not count on: whom it holds for gone, and accepted losses.
  // Ascending, roster_gone_max at most.
  std::vector<store_life> lost(const ulid& own) const;

  // Whether an answer of `own` alone may lack what others took.
  bool others_matter(const ulid& own) const;

  // Whether it names all that count: rosters are told whole, so one such store is enough.
  bool introduced() const;

  // The copies that are to be made: the most that any counted store is set to.
  unsigned factor() const;
  // How many counted stores must be missing before a record may be (K15): the least of the factor
  // and of what the counted stores have proved, less the losses accepted since. 0: there is no
  // store, or even all may be too few.
  unsigned proved_copies() const;

  // Those that count, stores and ingesters, and cannot read all of `what`: it may not be written
  // anywhere yet (K30).
  std::vector<ulid> cannot_read(formats what) const;
  // For each topic the highest of any store, also of those that count no more (K12).
  removal_floors floors() const;
  // The oldest that every counted store will still have an hour from now, unix ms (K5). Where they
  // keep less than two hours it is half of that, and a minute at least.
  std::uint64_t kept_since(std::uint64_t now_ms) const;
  // Of what is older no copy counts: the beginning of the oldest window that all still keep.
  std::uint64_t copies_since(std::uint64_t now_ms) const;

  // Whether `own` may take its place (K14). `confirmed`: stores that have its entry on disk;
  // `away`: those that are not in service.
  bool may_admit(const ulid& own, const std::set<ulid>& confirmed,
                 const std::set<ulid>& away) const;
  // Of those that `own` holds for gone, who may be retired: all of them together, or else single
  // ones (K15).
  std::vector<store_life> retirable(const ulid& own) const;

  // --- changes; each true where it was one
  // What is no entry (limits, order) is passed over. Entries of other stores only: of its own a
  // store believes nobody. Stores that are new here and cannot read all that is `in_force` are not
  // taken in: so nobody admits them (K30).
  bool merge(const roster& other, const ulid& own, formats in_force = 0);
  bool put(store_entry e);  // the higher (epoch, revision) stays
  bool put(const ingester_entry& e);
  // What nothing depends on any more, so that the roster does not grow with each store that was
  // ever lost: old ingesters; losses of what is past retention; what stores that are retired knew.
  // A store judges for itself what it knew (`own`).
  bool forget_old(const ulid& own);
  bool retire(const ulid& id, const retirement& r);
  // Lets `edit` correct the entries of a roster that was just read, without changing their IDs.
  void edit_stores(const auto& edit) {
    for (auto& [id, e] : stores_) edit(e);
  }

  friend bool operator==(const roster&, const roster&) = default;

 private:
  std::uint64_t floor_ms() const;
  std::uint64_t refused_below_ms() const;
  bool note_returns();
  bool forget_old_ingesters();
  bool forget_old_losses(const ulid& own);

  std::map<ulid, store_entry> stores_;
  std::map<ulid, ingester_entry> ingesters_;
  std::map<ulid, retirement> retired_;
};

}  // namespace oklog::cluster
