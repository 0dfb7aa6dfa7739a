#include "cmd/oklog/query/bucket_archive.h"

#include <algorithm>
#include <utility>

#include "cmd/oklog/printer.h"
#include "cmd/oklog/progress.h"
#include "cmd/oklog/query/archive.h"
#include "cmd/oklog/query/bucket_scan.h"
#include "cmd/oklog/query/request.h"
#include "features/bucket/erasing/stored_erasures.h"
#include "features/bucket/id_range.h"
#include "features/bucket/manifests/index.h"
#include "oklog/base/size_text.h"
#include "oklog/query/terminal.h"
#include "oklog/store/context.h"

namespace oklog::cmd {
namespace {

constexpr std::size_t bucket_search_memory = std::size_t{128} * 1024 * 1024;

class bucket_source final : public archive_source {
 public:
  bucket_source(env::environment e, const bucket::client_options& options,
                std::optional<ulid> cluster, const query_options& o)
      : env_(e),
        client_(e, options),
        no_cache_(e, "", 0),
        fetcher_(e.loop, client_, no_cache_, o.bucket_query_max),
        cluster_(cluster),
        from_given_(o.from_given) {}

  env::awaitable<result<>> open(const query& q) override {
    const auto [from, to] = context_range(q);
    bucket::caller by;
    const auto contents =
        co_await bucket::read_contents(env_, client_, window_of(from), window_of(to), by, cluster_);
    if (!contents && contents.error().code == errc::not_found) co_return contents.error();
    if (!contents) co_return with_context(format(client_.where()), contents.error());
    bucket::wanted_hours wanted{window_of(from), window_of(to)};
    wanted.topic = [&q](std::string_view topic) { return q.wants_topic(topic); };
    objects_ = (*contents)->find(wanted).objects;
    weeks_ = (*contents)->weeks();
    wanted.from = window_of(q.from);
    wanted.to = window_of(q.to);
    const bucket::found_objects found = (*contents)->find(wanted);
    covered_ = found.covered;
    CO_TRY(co_await read_erasures(window_of(from), window_of(to)));
    // Earlier lines may have expired, or may never have been uploaded.
    if (const auto since = std::exchange(covered_.since, {}); since && from_given_) {
      (void)complain("the bucket has no lines from before " + format_rfc3339(*since));
    }
    if (found.until) {
      (void)complain("the bucket is complete up to " + format_rfc3339(*found.until) +
                     ". Later lines may not have been uploaded from the nodes");
    }
    co_return result<>{};
  }

  std::pair<ulid, ulid> ids() const override {
    std::pair all(ulid_max, ulid_min);
    for (const bucket::object_ptr& object : objects_) {
      const bucket::id_range some = ids_of(*object);
      all = {std::min(all.first, some.min), std::max(all.second, some.max)};
    }
    return all;
  }

  env::awaitable<archive_answer> search(const query& asked, const answer_taker& take,
                                        time_histogram* counts) override {
    query q = asked;
    q.erased = erased_;
    bucket::object_search objects(env_, fetcher_, q, objects_, weeks_, bucket_search_memory);
    const answer_taker take_and_note{[&](std::string_view bytes) {
                                       quiet_ = false;
                                       return take.bytes(bytes);
                                     },
                                     take.records};
    bucket_scan scanning(env_, objects, q, take_and_note, counts);
    archive_answer answer = co_await scanning.run();
    answer.covered.add(covered_);
    answer.stats.bucket_requests = client_.total().requests;
    answer.stats.bucket_bytes = client_.total().bytes_read;
    co_return std::move(answer);
  }

  // Shows progress after each second in which no line was printed. Runs until it is cancelled.
  env::awaitable<void> show_traffic() {
    const boot_time begun = env_.clock.boot();
    while (true) {
      quiet_ = true;
      co_await env_.loop.sleep(std::chrono::seconds(1));
      const bool ended = co_await env::is_cancelled();
      if (ended) co_return;
      if (!quiet_) continue;
      const auto took = std::chrono::round<std::chrono::seconds>(env_.clock.boot() - begun);
      show_progress("searching, " + format_duration(took) + ", " +
                    with_commas(client_.total().requests) + " request(s), " +
                    bytes_text(client_.total().bytes_read) + " (press Ctrl-C to stop)");
    }
  }

 private:
  // Loads the lists of erased lines, so that the search can hide those lines (rule E12).
  env::awaitable<result<>> read_erasures(std::uint64_t from_window, std::uint64_t to_window) {
    auto read = co_await bucket::read_erased(env_, client_, from_window, to_window);
    if (!read) co_return with_context(format(client_.where()), read.error());
    if (!read->listed->empty()) erased_ = read->listed;
    for (std::string& why : read->unreadable)
      covered_.add_missing(gap_kind::unreadable, std::move(why));
    co_return result<>{};
  }

  env::environment env_;
  bucket::client client_;
  bucket::cache no_cache_;
  bucket::fetcher fetcher_;
  const std::optional<ulid> cluster_;
  const bool from_given_;
  std::vector<bucket::object_ptr> objects_;
  std::vector<bucket::stored_week> weeks_;
  erased_ptr erased_;  // null: none
  coverage covered_;
  bool quiet_ = true;
};

env::awaitable<int> query_bucket(env::environment e, const flags& f, const query_options& o,
                                 bucket::client_options options) {
  const std::optional<ulid> cluster = bucket::take_cluster(options.where);
  bucket_source source(e, options, cluster, o);
  env::task_group beside(e.loop);
  if (stderr_is_terminal()) beside.spawn(source.show_traffic());
  const int code = co_await query_archive(e, f, o, source);
  beside.stop();
  co_await beside.join();
  end_progress();
  co_return code;
}

}  // namespace

int run_query_bucket(env::real_world& world, const flags& f, const query_options& o) {
  const auto where = bucket::parse_location(o.files.front());
  if (!where) return f.wrong("files", where.error().what);
  if (where->prefix.ends_with(".zst")) {
    return f.wrong("files",
                   "expected the address that the nodes use for -bucket, such as "
                   "s3://acme-logs/prod. To print a single object, run: oklog cat " +
                       format(*where));
  }
  bucket::client_options options;
  if (auto code = o.bucket_access.read(f, *where, o.who.ca, options)) return *code;
  if (auto code = check_key_file(f, world.env().fs, options)) return *code;
  return run_while_read(world, query_bucket(world.env(), f, o, std::move(options)), end_by);
}

}  // namespace oklog::cmd
