#include "features/hold/hold_record.h"

#include "oklog/base/json_fields.h"

namespace oklog::restore_hold {
namespace {

constexpr json_struct record_json([](auto& f, auto& r) {
  f("paused", r.paused);
  f("cluster", r.cluster);
  f("node", r.node);
  f("old_cluster", r.old_cluster);
  f("old_agents_know", r.old_agents_know);
  f("old_gone", r.old_gone);
  f.optional("had_bucket", r.had_bucket);
  f("backup_to", r.backup_to);
  f("resumed", r.resumed);
});

}  // namespace

std::string to_json(const record& r) {
  return json_text(record_json.write(r));
}

std::optional<record> find_record(const document::document_set& all) {
  const document::edition* const found = all.find(record_title());
  if (found == nullptr) return std::nullopt;
  record r;
  (void)record_json.read(parse_json(found->text), r);  // If parsing fails, the hold stays on.
  return r;
}

result<record> put_on_hold(document::document_set& all, record next, const ulid& old_cluster,
                           const ulid& version_id) {
  next.old_cluster = next.old_agents_know = old_cluster;
  // The backed-up cluster may itself have been a restored cluster that was still on hold. In that
  // case it wrote nothing to the bucket, and the agents still expect its predecessor's ID.
  const std::optional<record> before = find_record(all);
  if (before && before->cluster == old_cluster) {
    const bool inherits_agents = before->paused || before->old_gone;
    if (inherits_agents && before->old_agents_know != ulid{}) {
      next.old_agents_know = before->old_agents_know;
    }
    if (before->paused) {
      next.old_cluster = before->old_cluster;
      next.had_bucket = before->had_bucket;
    }
  }
  document::edition edition;
  if (const document::edition* const now = all.find(record_title())) edition.before = now->at;
  edition.author = "oklog restore";
  edition.written_ms = version_id.ms();
  edition.text = to_json(next);
  TRY(all.write(record_title(), std::move(edition), version_id));
  return next;
}

}  // namespace oklog::restore_hold
