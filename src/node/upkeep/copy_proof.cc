#include "node/upkeep/copy_proof.h"

#include <algorithm>

namespace oklog::node {

clean_pass::clean_pass(const store_catalogue& own, std::vector<cluster::store_life> gone,
                       std::map<ulid, std::uint64_t> saw, unsigned copies)
    : gone_(std::move(gone)), saw_(std::move(saw)), copies_(copies) {
  for (const catalogue_partition& p : own.partitions) open_.insert(p.where);
}

void clean_pass::look(const store_catalogue& own, const std::vector<const store_catalogue*>& others,
                      const std::function<bool(const store_catalogue&)>& apart) {
  topic_floors floors = own.floors();
  for (const store_catalogue* o : others) floors.raise(o->floors());
  std::erase_if(open_, [&](const partition& where) {
    const catalogue_partition* held = own.find(where);
    if (held == nullptr) return true;  // released, which others have confirmed
    // Older than what the cluster keeps on its disks (rules K12, B4).
    if (!held->awaits_bucket && floors.passed(where.window, held->topics)) return true;
    const auto holds = [&](const store_catalogue* o) {
      const catalogue_partition* theirs = o->find(where);
      return theirs != nullptr && theirs->counts() && theirs->same_as(*held);
    };
    const auto holds_apart = [&](const store_catalogue* o) { return holds(o) && apart(*o); };
    if (apart && std::ranges::none_of(others, holds_apart)) return false;
    const auto copies =
        (held->counts() ? 1 : 0) + std::count_if(others.begin(), others.end(), holds);
    return static_cast<std::size_t>(copies) >= copies_;
  });
}

namespace {

// So long after a store has gone others are likely to have made its copies at any moment.
constexpr duration lately = std::chrono::minutes(1);

}  // namespace

copy_proof::copy_proof(env::environment env, const store_options& options, store_log& log,
                       roster_keeper& roster, const membership& members)
    : env_(env),
      log_(log),
      roster_(roster),
      members_(members),
      question_(env, options, log, members),
      changed_(env.clock.boot()) {}

std::set<cluster::store_life> copy_proof::away() const {
  std::set<ulid> there;
  for (const cluster::member& m : members_.all()) {
    if (in_service(m) && has_store(m.data.role)) there.insert(m.id);
  }
  std::set<cluster::store_life> away;
  for (const cluster::store_entry* e : roster_.roster().counted()) {
    if (!there.contains(e->id) && e->id != roster_.self().id) away.insert(e->life());
  }
  return away;
}

bool copy_proof::shaken() const {
  const auto now = away();
  if (!std::includes(away_.begin(), away_.end(), now.begin(), now.end())) return true;
  for (const auto& [id, start] : roster_.roster().damaged_starts(roster_.self().id)) {
    const auto saw = saw_.find(id);
    if (saw == saw_.end() || saw->second < start) return true;
  }
  return false;
}

bool copy_proof::stale() const {
  return gone_ != roster_.lost();
}

bool copy_proof::near() const {
  const bool wanted = in_doubt() || gone_unproved();
  return wanted && (listed_ || env_.clock.boot() - changed_ < lately);
}

bool copy_proof::in_doubt() const {
  const bool sites_unproved = by_site_ && roster_.self().spread != cluster::site_proof::given;
  return in_doubt_ || (pass_ && (roster_.self().proved < pass_->copies() || sites_unproved));
}

// The last clean pass did not know of all that are gone.
bool copy_proof::gone_unproved() const {
  const auto& knew = roster_.self().clean_knew;
  const auto lost = roster_.lost();
  return !std::includes(knew.begin(), knew.end(), lost.begin(), lost.end());
}

std::set<partition> copy_proof::doubtful() const {
  return pass_ && in_doubt() ? pass_->open() : std::set<partition>();
}

void copy_proof::begin(const store_catalogue& own, unsigned copies, bool by_site) {
  const bool lost = shaken();
  away_ = away();
  in_doubt_ = in_doubt_ || lost;
  if (lost || stale()) changed_ = env_.clock.boot();
  gone_ = roster_.lost();
  saw_ = roster_.roster().damaged_starts(roster_.self().id);
  const bool same_aim = std::exchange(by_site_, by_site) == by_site;
  if (pass_ && !lost && same_aim && pass_->copies() == copies && pass_->gone() == gone_) return;
  pass_.emplace(own, gone_, saw_, copies);
  ++passes_;
  roster_.begin_pass();
}

// One that not all know of yet does not count as a holder (rule K14).
bool copy_proof::may_count(const store_catalogue& held) const {
  const cluster::store_entry* e = roster_.roster().store(parse_ulid(held.store_id).value());
  return e != nullptr && e->admitted && !roster_.roster().retired(e->life()) &&
         !roster_.self().holds_for_gone(e->life()) && members_.api_of_store(held.store_id);
}

// REQUIRES: may_count(held).
bool copy_proof::in_other_site(const store_catalogue& held) const {
  return roster_.roster().store(parse_ulid(held.store_id).value())->site != roster_.self().site;
}

void copy_proof::look(const repair_view& view) {
  if (!pass_) return;
  std::vector<const store_catalogue*> others;
  for (const store_view& o : view.others) {
    if (may_count(o.held)) others.push_back(&o.held);
  }
  std::function<bool(const store_catalogue&)> apart;
  if (by_site_) apart = [this](const store_catalogue& held) { return in_other_site(held); };
  pass_->look(view.own, others, apart);
}

env::awaitable<void> copy_proof::ask(const std::vector<store_view>& others) {
  listed_ = false;
  if (!pass_ || !(in_doubt() || gone_unproved())) co_return;
  const std::uint64_t pass = passes_;
  const std::set<partition> open = pass_->open();
  for (const partition& where : open) {
    const bool found = co_await often_enough(where, others);
    const bool stopped = co_await env::is_cancelled();
    if (stopped || pass != passes_) co_return;
    if (found) pass_->found(where);
  }
}

// What has come in most recently is asked about last: it may be on its way.
env::awaitable<bool> copy_proof::often_enough(partition where,
                                              const std::vector<store_view>& others) {
  const auto own = log_.describe(where);
  if (!own || own->damaged) co_return false;
  if (own->segments.empty()) co_return true;  // all of it is listed (rule E8)
  std::vector<const store_view*> holders;
  for (const store_view& o : others) {
    const catalogue_partition* theirs = o.held.find(where);
    if (theirs != nullptr && theirs->counts() && may_count(o.held)) holders.push_back(&o);
  }
  const std::size_t wanted = pass_->copies() - (own->counts() ? 1 : 0);
  const auto apart = [this](const store_view* o) { return in_other_site(o->held); };
  if (holders.size() < wanted || (by_site_ && std::ranges::none_of(holders, apart)))
    co_return false;
  listed_ = true;
  std::vector<segment_ptr> segments = log_.sound_members(where);
  std::sort(segments.begin(), segments.end(), [](const segment_ptr& a, const segment_ptr& b) {
    return a->footer.max < b->footer.max;
  });
  for (const segment_ptr& segment : segments) {
    const auto counted = std::ranges::find(own->segments, segment->name, &catalogue_segment::name);
    if (counted == own->segments.end()) continue;  // it has only listed records
    std::size_t found = 0;
    bool spread = !by_site_;
    for (std::size_t i = 0; i < holders.size() && (found < wanted || !spread); ++i) {
      const bool held = co_await holds(*holders[i], segment, counted->records);
      found += held ? 1 : 0;
      spread = spread || (held && apart(holders[i]));
    }
    if (found < wanted || !spread) co_return false;
  }
  co_return true;
}

env::awaitable<bool> copy_proof::holds(const store_view& other, const segment_ptr& segment,
                                       std::uint64_t records) {
  const store_footer& f = segment->footer;
  const catalogue_partition* theirs = other.held.find(f.partition);
  const auto same = [piece = f.piece_hash()](const catalogue_segment& s) {
    return s.hash == piece;
  };
  if (std::any_of(theirs->segments.begin(), theirs->segments.end(), same)) co_return true;
  if (theirs->records_within(f.min, f.max) < records) co_return false;
  const std::vector<segment_ptr> one{segment};
  std::string store = other.held.store_id;
  const auto held = co_await question_.ask(std::move(store), one);
  co_return held&&* held;
}

env::awaitable<void> copy_proof::announce() {
  const bool stands = pass_ && pass_->gone() == roster_.lost();
  if (!stands || !pass_->done() || !roster_.self().admitted) co_return;
  const clean_pass done = std::move(*pass_);
  pass_.reset();
  const std::uint64_t number = passes_;
  const auto told =
      co_await roster_.announce_pass(done.copies(), done.gone(), done.saw(), by_site_);
  if (told && number == passes_) in_doubt_ = false;
}

}  // namespace oklog::node
