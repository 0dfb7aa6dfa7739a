#include "features/formats/node/formats_feature.h"

#include "features/formats/format_document.h"
#include "node/cluster/new_formats.h"
#include "node/documents/document_keeper.h"
#include "node/ingest/ingester.h"
#include "node/notices.h"
#include "node/query/query_services.h"
#include "oklog/base/text.h"

namespace oklog::node {
namespace {

env::awaitable<result<>> check_format_title(document::title title, std::string text) {
  CO_TRY_LET(const format_ptr parsed, formats::parse_format_document(text));
  if (parsed->name() == title.name) co_return result<>{};
  co_return fail(errc::invalid, "name: the format " + parsed->name() +
                                    " cannot be saved under the name " + title.name);
}

}  // namespace

formats_feature::formats_feature(const node_core& core) : core_(core) {
  const std::string kind(formats::format_kind);
  core.documents.add_agents_kind(
      kind, [this](std::string_view text) { return check(text); }, check_format_title);
  core.documents.limit_kind(kind, custom_formats_max,
                            "a cluster cannot have more. Remove one with `oklog formats remove`");
  core.documents.on_change([this] { read_documents(); });
  read_documents();
  if (core.in == nullptr) return;
  core.in->on_batch([this](const batch& records) {
    fits_.add(records, core_.queries.local.formats(), core_.env.clock.boot());
  });
}

result<> formats_feature::check(std::string_view text) const {
  TRY_LET(const format_ptr added, formats::parse_format_document(text));
  const std::vector<ulid> older = core_.formats.outdated(cluster::log_formats_format);
  if (!older.empty()) {
    return fail(errc::invalid, "node " + core_.formats.name_of(older.front()) +
                                   " runs an older version that does not support log formats. "
                                   "Upgrade all nodes first");
  }
  std::size_t bytes = added->definition().size();
  for (const format_ptr& other : core_.queries.local.formats().custom()) {
    if (other->name() != added->name()) bytes += other->definition().size();
  }
  if (bytes <= formats::definitions_bytes_max) return {};
  return fail(errc::invalid,
              "the cluster's formats would exceed 256 KiB in total, not counting their samples. "
              "Shorten this format, or remove another one with `oklog formats remove`");
}

void formats_feature::read_documents() {
  const auto previous = std::exchange(parsed_, {});
  unused_.clear();
  losses_.reset();
  std::vector<format_ptr> custom;
  std::uint64_t version = 0;
  for (const auto& [name, edition] :
       core_.documents.document_set().all_newest(formats::format_kind)) {
    version += edition->at.number;
    if (edition->deleted) continue;
    const auto known = previous.find(edition->at);
    result<format_ptr> parsed =
        known != previous.end() ? known->second : formats::parse_format_document(edition->text);
    parsed_.emplace(edition->at, parsed);
    // Both sides of a network partition may have added formats up to the limit.
    if (custom.size() == custom_formats_max) {
      parsed = fail(errc::invalid, "the cluster has too many formats");
    }
    if (parsed) {
      custom.push_back(*parsed);
    } else {
      unused_.push_back(
          make_notice("format_unusable", {{"name", name}, {"reason", parsed.error().what}}));
    }
  }
  const result<format_set> all = format_set::make(std::move(custom));
  core_.queries.local.use_formats(all ? *all : format_set(), version);
}

void formats_feature::add_status(api::node_status& s) const {
  s.attention.insert(s.attention.end(), unused_.begin(), unused_.end());
  const format_set& known = core_.queries.local.formats();
  for (const formats::misfit_stream& one : fits_.misfits(known, core_.env.clock.boot())) {
    s.notes.push_back(make_notice("format_misfits", {{"n", std::to_string(one.misfits)},
                                                     {"total", std::to_string(one.sampled)},
                                                     {"stream", one.stream},
                                                     {"name", one.format}}));
  }
  if (!losses_) losses_ = formats::find_field_losses(core_.documents.document_set());
  for (const formats::field_loss& one : *losses_) {
    const notice_code code = one.rule.kind == "alert"      ? notice_code("format_loss_alert")
                             : one.rule.kind == "transfer" ? notice_code("format_loss_output")
                                                           : notice_code("format_loss_drop");
    const std::string fields = "`" + join_with(one.fields, "`, `") + "`";
    s.notes.push_back(
        make_notice(code, {{"format", one.format}, {"name", one.rule.name}, {"fields", fields}}));
  }
}

}  // namespace oklog::node
