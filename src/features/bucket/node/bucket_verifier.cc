#include "features/bucket/node/bucket_verifier.h"

#include "features/bucket/search/footer.h"

namespace oklog::node {
namespace {

constexpr duration bucket_progress_every = std::chrono::seconds(1);

const bucket::manifest_entry* entry_in(const bucket::contents& known,
                                       const bucket::stored_object& object) {
  const bucket::stored_cluster* cluster = known.cluster(object.cluster);
  if (cluster == nullptr) return nullptr;
  const bucket::day_ptr day = cluster->day(bucket::day_of(object.name.where.window));
  return day ? day->entry(object.name) : nullptr;
}

}  // namespace

env::awaitable<void> bucket_verifier::answer_verify(api::bucket_check what, http::responder& out) {
  if (running_) {
    (void)co_await out.send_error(429, "this store is already verifying the bucket");
    co_return;
  }
  if (!what.object.empty() && !bucket::parse_object_key(what.object)) {
    (void)co_await out.send_error(400, "parsing 'object': expected the object key of a partition");
    co_return;
  }
  running_ = true;
  run r{what, pace(context_.env, what.rate), env::event(context_.env.loop)};
  // Work in a separate task, so that the client gets progress every second even from a slow bucket.
  env::task_group working(context_.env.loop);
  working.spawn(work(r));
  co_await report(r, out);
  working.stop();
  co_await working.join();
  running_ = false;
}

env::awaitable<void> bucket_verifier::report(run& r, http::responder& out) {
  out.set("Content-Type", "application/x-ndjson");
  auto said = co_await out.begin(200);
  while (said && !r.over) {
    (void)co_await r.ended.wait_for(bucket_progress_every);
    if (r.over) break;
    const std::string lines = std::exchange(r.unsent, {}) + to_line(r.so_far.done);
    said = co_await out.write(lines);
  }
  if (said) said = co_await out.write(r.unsent);
  if (said) (void)co_await out.end();
}

env::awaitable<void> bucket_verifier::work(run& r) {
  result<> done = fail(errc::unavailable, "the cluster does not have an ID yet");
  if (context_.index.cluster() != ulid{}) {
    if (r.what.object.empty()) {
      done = co_await check_all(r);
    } else {
      done = co_await check_one(r);
    }
  }
  r.unsent += done ? to_line(r.so_far) : api::to_line(done.error());
  r.over = true;
  r.ended.notify();
}

env::awaitable<result<>> bucket_verifier::check_all(run& r) {
  CO_TRY(co_await context_.index.refresh_all());
  const bucket::contents_ptr known = context_.index.current();
  if (!known) co_return fail(errc::unavailable, "the cluster ID has just changed");
  bucket::wanted_hours all;
  all.to = ulid::ms_max / window_ms;
  const std::vector<bucket::object_ptr> objects = known->find(all).objects;
  api::verify_begun begun{context_.store.log().store_id(), objects.size()};
  for (const bucket::object_ptr& object : objects) begun.bytes += object->bytes;
  r.unsent += to_line(begun);
  compare_manifests(r, *known);
  if (r.what.read) {
    CO_TRY(co_await check_erasures(r));
  }
  for (const bucket::object_ptr& object : objects) {
    // A size that differs from the manifest may mean a re-upload with different blocks (rule B13).
    const bucket::manifest_entry* entry = entry_in(*known, *object);
    const bool resized = entry != nullptr && entry->object.bytes != object->bytes;
    if (r.what.read || resized) {
      CO_TRY(co_await check(r, *object, r.what.read));
    } else if (known->is_archived(object->key())) {
      ++r.archived;
    }
    ++r.so_far.done.segments;
  }
  if (r.archived == 0) co_return result<>{};
  r.unsent += to_line(r.so_far.done);
  co_return fail(errc::invalid,
                 std::to_string(r.archived) + (r.archived == 1 ? " object is" : " objects are") +
                     " in an archive storage class and cannot be read until restored");
}

env::awaitable<result<>> bucket_verifier::check_one(run& r) {
  bucket::stored_object object;
  object.cluster = bucket::cluster_of(r.what.object).value_or(ulid{});
  object.name = bucket::parse_object_key(r.what.object).value();
  const bool held = has_lines_of(object);
  const api::verify_begun begun{context_.store.log().store_id(), held ? 1U : 0U};
  r.unsent += to_line(begun);
  if (!held) co_return result<>{};
  CO_TRY(co_await check(r, object, true));
  ++r.so_far.done.segments;
  co_return result<>{};
}

// Checks and repairs the lists of erased records (rule E12).
env::awaitable<result<>> bucket_verifier::check_erasures(run& r) {
  CO_TRY_LET(const std::vector<std::string> damaged, co_await erasures_.mend());
  for (const std::string& key : damaged) {
    const api::verify_damage found{key,
                                   "",
                                   {"the list of erased lines was damaged. If this store has a "
                                    "copy of the list, it has uploaded it again"}};
    ++r.so_far.damaged;
    r.unsent += to_line(found);
  }
  co_return result<>{};
}

// Reports lost objects and missing manifests (rule B8).
void bucket_verifier::compare_manifests(run& r, const bucket::contents& known) {
  for (const bucket::stored_cluster& cluster : known.clusters()) {
    for (const auto& [number, day] : cluster.days) {
      if (!day->named) continue;
      for (const bucket::manifest_entry& entry : day->named->entries) {
        if (entry.state != bucket::object_state::live || day->seen(entry.object.name)) continue;
        add_fault(r, entry.object,
                  fail(errc::not_found,
                       "the object appears in a daily object list but no longer exists"));
      }
    }
  }
  bucket::wanted_hours all;
  all.to = ulid::ms_max / window_ms;
  all.on_disk = [](const bucket::stored_object&) { return true; };  // Already reported above.
  all.listed_before = context_.store.roster().roster().floors().off_disk.others();
  const bucket::stored_cluster* own = known.cluster(context_.index.cluster());
  if (const auto last = own != nullptr ? own->last_listed_day() : std::nullopt) {
    all.listed_before = std::max(all.listed_before, (*last + 1) * bucket::windows_in_day);
  }
  const api::verify_damage gaps{format(context_.client.where()), "",
                                gap_sentences(known.find(all).covered.missing)};
  if (gaps.what.empty()) return;
  ++r.so_far.damaged;
  r.unsent += to_line(gaps);
}

// Fails only if the error would affect every object. Other faults are reported as damage.
env::awaitable<result<>> bucket_verifier::check(run& r, const bucket::stored_object& object,
                                                bool whole) {
  const std::uint64_t bytes_before = r.so_far.done.bytes;
  auto read = co_await read_object(r, object, whole);
  if (!read && read.error().code == errc::corruption) {
    r.so_far.done.bytes = bytes_before;
    read = co_await read_object(r, object, whole);  // The object may have just been replaced.
  }
  if (read) co_return read;
  const errc why = read.error().code;
  if (why != errc::corruption && why != errc::not_found && why != errc::invalid) co_return read;
  const bucket::contents_ptr listed = context_.index.current();
  if (why == errc::invalid && listed && listed->is_archived(object.key())) {
    ++r.archived;
    co_return result<>{};
  }
  if (why == errc::not_found) {
    CO_TRY(co_await context_.index.refresh_day(object.cluster,
                                               bucket::day_of(object.name.where.window)));
    const bucket::contents_ptr known = context_.index.current();
    const bucket::manifest_entry* entry = known ? entry_in(*known, object) : nullptr;
    const bool needed = entry != nullptr && entry->state == bucket::object_state::live;
    if (!needed) co_return result<>{};  // The object has expired in the meantime.
  }
  add_fault(r, object, read.error());
  co_return result<>{};
}

env::awaitable<result<>> bucket_verifier::read_object(run& r, const bucket::stored_object& object,
                                                      bool whole) {
  bucket::cache nothing(context_.env, "", 0);
  bucket::fetcher uncached(context_.env.loop, context_.client, nothing, ~0ULL);
  CO_TRY_LET(const segment_ptr segment,
             co_await bucket::open_object(context_.env, uncached, object));
  if (!whole) co_return result<>{};
  const store_footer& footer = segment->footer;
  const std::uint64_t end = footer.offset();
  hash128_stream hash;
  for (std::uint64_t at = 0; at < end; at += api::verify_piece_bytes) {
    const bucket::byte_range range{at, std::min(api::verify_piece_bytes, end - at)};
    CO_TRY_LET(const auto piece, co_await context_.client.get(object.key(), range));
    co_await env::offload(
        context_.env.loop, [&] { hash.update(piece.bytes); }, env::lane::upkeep);
    r.so_far.done.bytes += range.size;
    co_await r.tempo.spend(range.size);
  }
  r.so_far.done.bytes += segment->file_bytes - end;
  if (hash.digest() == footer.file_hash) co_return result<>{};
  co_return fail(errc::corruption, "the object's content does not match the hash in its footer");
}

bool bucket_verifier::has_lines_of(const bucket::stored_object& object) const {
  const auto held = context_.store.log().describe(object.name.where);
  return held && object.cluster == context_.index.cluster() &&
         ledger_.name_of(*held) == object.name;
}

void bucket_verifier::add_fault(run& r, const bucket::stored_object& object, const error& why) {
  api::verify_damage found{object.key(), format(object.name.where), {why.what}};
  context_.env.log.error("verify: an object in the bucket is lost or damaged",
                         {{"key", object.key()}, {"err", why.what}});
  if (why.code != errc::invalid && has_lines_of(object)) {
    const bool gone = why.code == errc::not_found;
    ledger_.note_fault(object.name, gone ? object_fault::gone : object_fault::damaged);
    found.what.push_back("store " + context_.store.log().store_id() +
                         " still has the object's lines and will upload them again");
  }
  ++r.so_far.damaged;
  r.unsent += to_line(found);
}

}  // namespace oklog::node
