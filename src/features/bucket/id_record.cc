#include "features/bucket/id_record.h"

#include "oklog/base/json_fields.h"

namespace oklog::bucket {
namespace {

constexpr json_struct id_record_json([](auto& f, auto& record) {
  f.optional("ended", record.ended);
  f.optional("declined", record.declined);
});

}  // namespace

document::title id_record_title(const ulid& cluster) {
  return {id_record_kind, format(cluster)};
}

std::string id_record_text(const id_record& record) {
  return json_text(id_record_json.write(record));
}

std::map<ulid, id_record> id_records(const document::document_set& all) {
  std::map<ulid, id_record> records;
  for (const auto& [name, edition] : all.all(id_record_kind)) {
    const auto id = parse_ulid(name);
    // An unreadable record still shows that the ID was in use.
    if (id) (void)id_record_json.read(parse_json(edition->text), records[*id]);
  }
  return records;
}

result<> delete_id_records(document::document_set& all, const ulid& version_id) {
  for (const auto& [id, record] : id_records(all)) {
    const document::title title = id_record_title(id);
    document::edition deletion;
    deletion.before = all.find(title)->at;
    deletion.author = "oklog restore";
    deletion.written_ms = version_id.ms();
    deletion.deleted = true;
    TRY(all.write(title, std::move(deletion), version_id));
  }
  return {};
}

}  // namespace oklog::bucket
