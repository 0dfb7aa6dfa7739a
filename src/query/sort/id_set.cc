#include "oklog/query/sort/id_set.h"

#include "oklog/query/sort/sort_request.h"

namespace oklog {

id_set::id_set(std::vector<ulid> ids) : ids_(std::move(ids)) {
  std::sort(ids_.begin(), ids_.end());
  ids_.erase(std::unique(ids_.begin(), ids_.end()), ids_.end());
}

result<id_set> id_set::parse(std::string_view text) {
  std::vector<ulid> ids;
  for (; !text.empty(); text.remove_prefix(ulid::text_size)) {
    const auto id = parse_ulid(text.substr(0, ulid::text_size));
    if (!id || ids.size() == sorted_lines_max) {
      return fail(errc::invalid, "the list of IDs is invalid or too long");
    }
    ids.push_back(*id);
  }
  return id_set(std::move(ids));
}

std::string id_set::text() const {
  std::string all;
  for (const ulid& id : ids_) all += format(id);
  return all;
}

}  // namespace oklog
