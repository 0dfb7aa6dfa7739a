#include "features/bucket/erasing/stored_erasures.h"

#include <algorithm>

#include "features/bucket/manifests/cluster_lister.h"
#include "features/bucket/manifests/index.h"
#include "oklog/base/invariant.h"
#include "oklog/base/text.h"

namespace oklog::bucket {
namespace {

// The reader may have to list the keys again, because a longer erasure list can replace an old one.
constexpr unsigned erasure_listings_max = 3;

class erased_reader {
 public:
  erased_reader(env::environment env, client& from, std::uint64_t first, std::uint64_t last)
      : env_(env), client_(from), first_(first), last_(last) {}

  env::awaitable<result<>> add_cluster(ulid cluster) {
    result<> read;
    for (unsigned n = 0; n < erasure_listings_max; ++n) {
      CO_TRY_LET(std::vector<erasure_name> names, co_await list_erasures(client_, cluster));
      std::erase_if(names, [this](const erasure_name& name) {
        return name.last_window < first_ || last_ < name.first_window;
      });
      const auto read_one = [&](std::size_t i) { return add_list(cluster, names[i]); };
      read = co_await for_each_at_once(env_.loop, names.size(), read_one);
      if (read || read.error().code != errc::not_found) break;
    }
    co_return read;
  }

  erased_in_bucket take() {
    return {std::make_shared<const erased_records>(std::move(keys_), std::move(closed_)),
            std::move(unreadable_)};
  }

 private:
  env::awaitable<result<>> add_list(ulid cluster, erasure_name name) {
    const result<erasure> read = co_await read_erasure(env_, client_, cluster, name);
    if (read) {
      keys_.insert(keys_.end(), read->list->keys().begin(), read->list->keys().end());
      closed_.insert(closed_.end(), read->list->closed().begin(), read->list->closed().end());
    } else if (read.error().code == errc::corruption || read.error().code == errc::invalid) {
      unreadable_.push_back(
          "erased lines may appear in results because the list of erased lines cannot be read: " +
          read.error().what);
    } else {
      co_return read.error();
    }
    co_return result<>();
  }

  env::environment env_;
  client& client_;
  const std::uint64_t first_;
  const std::uint64_t last_;
  std::vector<record_key> keys_;
  std::vector<closed_range> closed_;
  std::vector<std::string> unreadable_;
};

}  // namespace

erasure_name name_erasure(const ulid& id, const erased_records& list) {
  INVARIANT(!list.empty(), "E12: only an erasure with records is named in the bucket");
  const set_digest digest = list.digest();
  return {id, window_of(list.first()), window_of(list.last()),
          name_hash(std::to_string(digest.count) + " " + to_hex(digest.sum))};
}

std::string erasures_folder_of(const ulid& cluster) {
  return folder_of(cluster) + "erasures/";
}

std::string key_of(const ulid& cluster, const erasure_name& name) {
  return erasures_folder_of(cluster) + format(name.id) + "-" + std::to_string(name.first_window) +
         "-" + std::to_string(name.last_window) + "-" + format(name.hash);
}

std::optional<erasure_name> parse_erasure_key(std::string_view key) {
  const auto cluster = cluster_of(key);
  std::string_view rest = key.substr(key.rfind('/') + 1);
  const auto id = parse_ulid(take_until(rest, '-'));
  const auto first = parse_number<std::uint64_t>(take_until(rest, '-'));
  const auto last = parse_number<std::uint64_t>(take_until(rest, '-'));
  const auto hash = parse_ulid(rest);
  if (!cluster || !id || !first || !last || !hash) return std::nullopt;
  const erasure_name name{*id, *first, *last, *hash};
  if (key_of(*cluster, name) != key) return std::nullopt;
  return name;
}

env::awaitable<result<std::vector<erasure_name>>> list_erasures(client& from, ulid cluster) {
  list_request request{erasures_folder_of(cluster)};
  CO_TRY_LET(const listing found, co_await from.list(std::move(request)));
  std::vector<erasure_name> names;
  for (const entry& e : found.objects) {
    if (const auto name = parse_erasure_key(e.key)) names.push_back(*name);
  }
  std::sort(names.begin(), names.end());
  co_return names;
}

env::awaitable<result<erasure>> read_erasure(env::environment env, client& from, ulid cluster,
                                             erasure_name name) {
  const std::string key = key_of(cluster, name);
  const result<std::string> bytes = co_await from.get(key, erasure_file_bytes_max);
  if (!bytes) co_return with_context(key, bytes.error());
  const auto decode = [&] { return decode_erasure(*bytes); };
  result<erasure> read = co_await env::offload(env.loop, decode);
  if (!read) co_return with_context(key, read.error());
  if (read->list->empty() || name_erasure(read->facts.id, *read->list) != name) {
    co_return fail(errc::corruption,
                   key + ": the list of erased lines does not match its object name");
  }
  co_return std::move(read);
}

env::awaitable<result<>> write_erasure(env::environment env, client& to, ulid cluster,
                                       erasure_ptr what) {
  const erasure_name name = name_erasure(what->facts.id, *what->list);
  const auto encode = [&] { return encode_erasure(*what, false); };
  std::string bytes = co_await env::offload(env.loop, encode);
  CO_TRY(co_await to.put(key_of(cluster, name), std::move(bytes)));
  const result<erasure> back = co_await read_erasure(env, to, cluster, name);
  if (!back) co_return back.error();
  co_return result<>();
}

env::awaitable<result<erased_in_bucket>> read_erased(env::environment env, client& from,
                                                     std::uint64_t from_window,
                                                     std::uint64_t to_window) {
  CO_TRY_LET(const std::vector<ulid> clusters, co_await list_clusters(from));
  erased_reader reader(env, from, from_window, to_window);
  for (const ulid& cluster : clusters) {
    CO_TRY(co_await reader.add_cluster(cluster));
  }
  co_return reader.take();
}

}  // namespace oklog::bucket
