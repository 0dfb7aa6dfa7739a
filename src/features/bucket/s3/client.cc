#include "features/bucket/s3/client.h"

#include <algorithm>
#include <tuple>

#include "features/bucket/s3/s3_link.h"
#include "features/bucket/s3/uploads.h"
#include "features/bucket/s3/xml_answers.h"
#include "oklog/base/assert.h"
#include "oklog/base/text.h"

namespace oklog::bucket {
namespace {

constexpr std::uint64_t listing_page_bytes_max = std::uint64_t{8} << 20;
constexpr std::size_t listed_keys_max = 2'000'000;
constexpr std::size_t listing_pages_max = 20'000;
constexpr std::uint64_t other_answer_bytes_max = std::uint64_t{64} * 1024;
constexpr std::uint64_t one_put_bytes_max = 5'000'000'000;
constexpr std::uint64_t upload_part_bytes = std::uint64_t{128} << 20;

// A parsed Content-Range header, such as "bytes 0-9/443" or "bytes */443".
struct content_range {
  std::optional<std::uint64_t> first;
  std::optional<std::uint64_t> total;
};
content_range content_range_of(const s3_response& answer) {
  std::string_view rest = find(answer.headers, "Content-Range").value_or("");
  take_until(rest, ' ');
  std::string_view range = take_until(rest, '/');
  return {take_number<std::uint64_t>(range), parse_number<std::uint64_t>(rest)};
}

// Appends a page to `all`, stripping the prefix from its keys. Returns the page's highest full key.
std::string append_page(listing& all, listing page, const std::string& prefix) {
  std::string highest;
  for (entry& object : page.objects) {
    highest = std::max(highest, object.key);
    if (!object.key.starts_with(prefix)) continue;
    object.key.erase(0, prefix.size());
    all.objects.push_back(std::move(object));
  }
  for (const std::string& folder : page.folders) {
    if (!folder.starts_with(prefix) || !folder.ends_with('/')) continue;
    highest = std::max(highest, folder.substr(0, folder.size() - 1) + "0");  // '0' follows '/'
    all.folders.push_back(folder.substr(prefix.size()));
  }
  return highest;
}

void put_in_order(listing& all, const std::string& after) {
  std::erase_if(all.objects, [&after](const entry& e) { return e.key <= after; });
  std::ranges::sort(all.objects, {}, &entry::key);
  const auto same = [](const entry& a, const entry& b) { return a.key == b.key; };
  all.objects.erase(std::unique(all.objects.begin(), all.objects.end(), same), all.objects.end());
  std::ranges::sort(all.folders);
  all.folders.erase(std::unique(all.folders.begin(), all.folders.end()), all.folders.end());
}

// Servers list the newest version of a key first, but some list all delete markers separately.
void put_oldest_first(std::vector<object_version>& all) {
  std::ranges::reverse(all);
  std::ranges::stable_sort(all, [](const object_version& a, const object_version& b) {
    return std::tie(a.key, a.latest, a.modified) < std::tie(b.key, b.latest, b.modified);
  });
}

}  // namespace

class client::impl {
 public:
  impl(env::environment e, client_options options)
      : env(e),
        prefix(options.where.prefix.empty() ? "" : options.where.prefix + "/"),
        link(e, std::move(options)),
        writer(e, link) {}

  s3_call call(operation what, const std::string& key, caller* by = nullptr) const {
    s3_call made;
    made.what = what;
    made.key = prefix + key;
    made.answer_bytes_max = other_answer_bytes_max;
    made.by = by;
    return made;
  }
  env::awaitable<result<listing_page>> list_page(const list_request& what, http::parameter from,
                                                 caller* by);
  env::awaitable<result<s3_response>> read(s3_call request);

  env::environment env;
  const std::string prefix;  // Includes the trailing slash.
  s3_link link;
  uploads writer;
  std::optional<failed_read> unreadable;
  std::optional<failed_read> damage;
  boot_time damage_found_at{};
  bool versioning = false;   // The result of the last get_versioning() request.
  bool generations = false;  // The server names versions as Google Cloud Storage does.
};

env::awaitable<result<s3_response>> client::impl::read(s3_call request) {
  std::string key = request.key.substr(prefix.size());
  const bool hurried = request.by != nullptr && request.by->hurried;
  auto answer = co_await link.send(std::move(request));
  const bool again = unreadable && unreadable->key == key;
  if (answer || answer.error().code == errc::not_found) {
    if (again) unreadable.reset();
  } else if ((hurried || again) && answer.error().code != errc::cancelled) {
    unreadable = failed_read{std::move(key), answer.error()};
  }
  co_return std::move(answer);
}

env::awaitable<result<listing_page>> client::impl::list_page(const list_request& what,
                                                             http::parameter from, caller* by) {
  s3_call request = call(operation::list, "", by);
  request.key.clear();
  request.query = {{"list-type", "2"}, {"prefix", prefix + what.prefix}};
  if (what.folders) request.query.push_back({"delimiter", "/"});
  if (!from.value.empty()) request.query.push_back(std::move(from));
  request.answer_bytes_max = listing_page_bytes_max;
  CO_TRY_LET(const s3_response answer, co_await link.send(std::move(request)));
  co_return co_await env::offload(env.loop, [&] { return parse_listing(answer.body); });
}

client::client(env::environment env, client_options options)
    : impl_(std::make_unique<impl>(env, std::move(options))) {}
client::~client() = default;

env::awaitable<result<listing>> client::list(list_request what, caller* by) {
  listing all;
  http::parameter from{"start-after", what.after.empty() ? "" : impl_->prefix + what.after};
  for (std::size_t pages = 0; pages < listing_pages_max; ++pages) {
    CO_TRY_LET(listing_page page, co_await impl_->list_page(what, from, by));
    std::string highest = append_page(all, std::move(page.found), impl_->prefix);
    if (!page.more) {
      put_in_order(all, what.after);
      co_return all;
    }
    const bool by_token = !page.token.empty();
    std::string next = std::move(by_token ? page.token : highest);
    if (next.empty() || next == from.value) {
      co_return fail(
          errc::corruption,
          "the server returned a truncated listing without a valid way to request the next page");
    }
    from = {by_token ? "continuation-token" : "start-after", std::move(next)};
    if (all.objects.size() + all.folders.size() > listed_keys_max) break;
  }
  co_return fail(errc::invalid, "the listing has over 2,000,000 objects or 20,000 pages");
}

env::awaitable<result<std::string>> client::get(std::string key, std::uint64_t bytes_max,
                                                caller* by) {
  s3_call request = impl_->call(operation::get, key, by);
  request.answer_bytes_max = bytes_max;
  CO_TRY_LET(s3_response answer, co_await impl_->read(std::move(request)));
  co_return std::move(answer.body);
}

env::awaitable<result<fetched_range>> client::get(std::string key, byte_range range, caller* by) {
  ASSERT(range.size > 0, "a range of at least one byte");
  s3_call request = impl_->call(operation::get, key, by);
  request.range = range;
  request.answer_bytes_max = range.size;
  CO_TRY_LET(s3_response answer, co_await impl_->read(request));
  const std::uint64_t got = answer.body.size();
  if (answer.status == 200) co_return fetched_range{std::move(answer.body), got};
  if (answer.status == 416 && range.offset > 0 && !content_range_of(answer).total) {
    request.range = byte_range{0, 1};  // Not every server includes the object's size in a 416.
    request.answer_bytes_max = 1;
    CO_TRY_LET(const s3_response first, co_await impl_->link.send(request));
    co_return fetched_range{"", content_range_of(first).total.value_or(first.body.size())};
  }
  const content_range said = content_range_of(answer);
  if (answer.status == 416) co_return fetched_range{"", said.total.value_or(0)};
  const bool placed = said.first == range.offset && said.total && *said.total >= range.offset;
  if (!placed || got != std::min(range.size, *said.total - range.offset)) {
    co_return fail(errc::corruption,
                   "the server returned a different byte range from the one requested");
  }
  co_return fetched_range{std::move(answer.body), *said.total};
}

env::awaitable<result<>> client::put(std::string key, std::string body) {
  CO_TRY(co_await impl_->writer.send_text(impl_->call(operation::put, key), std::move(body)));
  co_return result<>{};
}

env::awaitable<result<>> client::put(std::string key, env::file& body, std::uint64_t bytes) {
  if (bytes > one_put_bytes_max) {
    co_return co_await put_in_parts(std::move(key), body, bytes, upload_part_bytes);
  }
  const byte_range all{0, bytes};
  CO_TRY(co_await impl_->writer.send_range(impl_->call(operation::put, key), body, all));
  co_return result<>{};
}

env::awaitable<result<>> client::put_in_parts(std::string key, env::file& body, std::uint64_t bytes,
                                              std::uint64_t part_bytes) {
  ASSERT(bytes > 0, "at least one part");
  s3_call object = impl_->call(operation::put, key);
  co_return co_await impl_->writer.send_in_parts(std::move(object), body, bytes, part_bytes);
}

env::awaitable<result<>> client::remove(std::string key) {
  const auto answer = co_await impl_->link.send(impl_->call(operation::remove, key));
  if (!answer && answer.error().code != errc::not_found) co_return answer.error();
  co_return result<>{};
}

env::awaitable<result<bool>> client::get_versioning() {
  s3_call request = impl_->call(operation::get_versioning, "");
  request.key.clear();
  request.query = {{"versioning", ""}};
  CO_TRY_LET(const s3_response answer, co_await impl_->link.send(std::move(request)));
  CO_TRY_LET(impl_->versioning, parse_versioning(answer.body));
  co_return keeps_versions();
}

env::awaitable<result<std::vector<object_version>>> client::list_versions(std::string prefix) {
  std::vector<object_version> all;
  versions_page last;
  for (std::size_t pages = 0; pages < listing_pages_max && all.size() <= listed_keys_max; ++pages) {
    s3_call request = impl_->call(operation::list_versions, "");
    request.key.clear();
    request.query = {{"versions", ""}, {"prefix", impl_->prefix + prefix}};
    const char* const key_marker = last.generations ? "marker" : "key-marker";
    const char* const id_marker = last.generations ? "generation-marker" : "version-id-marker";
    if (!last.next_key.empty()) request.query.push_back({key_marker, last.next_key});
    if (!last.next_id.empty()) request.query.push_back({id_marker, last.next_id});
    request.answer_bytes_max = listing_page_bytes_max;
    CO_TRY_LET(const s3_response answer, co_await impl_->link.send(std::move(request)));
    const auto parse = [&] { return parse_versions(answer.body); };
    CO_TRY_LET(versions_page page, co_await env::offload(impl_->env.loop, parse));
    if (!page.found.empty()) impl_->generations = page.generations;
    for (object_version& version : page.found) {
      if (!version.key.starts_with(impl_->prefix + prefix)) continue;
      version.key.erase(0, impl_->prefix.size());
      all.push_back(std::move(version));
    }
    if (!page.more) {
      put_oldest_first(all);
      co_return all;
    }
    if (page.next_key.empty() || (page.next_key == last.next_key && page.next_id == last.next_id)) {
      co_return fail(
          errc::corruption,
          "the server returned a truncated listing without a valid way to request the next page");
    }
    last = std::move(page);
  }
  co_return fail(errc::invalid, "the listing has over 2,000,000 versions or 20,000 pages");
}

env::awaitable<result<>> client::remove_version(std::string key, std::string id) {
  s3_call request = impl_->call(operation::remove_version, key);
  request.query = {{impl_->generations ? "generation" : "versionId", std::move(id)}};
  const auto answer = co_await impl_->link.send(std::move(request));
  if (!answer && answer.error().code != errc::not_found) co_return answer.error();
  co_return result<>{};
}

bool client::keeps_versions() const {
  return impl_->versioning || impl_->link.saw_delete_marker();
}
const std::optional<failed_read>& client::unreadable() const {
  return impl_->unreadable;
}
void client::note_damage(failed_read damage) {
  impl_->damage = std::move(damage);
  impl_->damage_found_at = impl_->env.clock.boot();
}
std::optional<failed_read> client::recent_damage() const {
  constexpr duration reported_for = std::chrono::minutes(2);
  const bool is_recent = impl_->env.clock.boot() - impl_->damage_found_at < reported_for;
  return is_recent ? impl_->damage : std::nullopt;
}
const location& client::where() const {
  return impl_->link.options().where;
}
std::optional<wall_time> client::clock() const {
  return impl_->link.clock();
}
const std::string& client::trouble() const {
  return impl_->link.trouble();
}
const traffic& client::total() const {
  return impl_->link.total();
}

}  // namespace oklog::bucket
