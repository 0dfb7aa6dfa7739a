// Fuzzes the documents and responses that come from other nodes or from a backup. The first byte
// selects the parser.
#include "features/backup/backup_api.h"
#include "features/backup/manifest.h"
#include "features/cases/node/case_ledger.h"
#include "features/changes/counts/overview_table.h"
#include "features/changes/counts/probe_table.h"
#include "features/changes/counts/questions.h"
#include "features/drop/drop_api.h"
#include "features/hold/hold_record.h"
#include "features/standing/receiver.h"
#include "oklog/base/assert.h"
#include "oklog/base/base64.h"
#include "oklog/base/bytes.h"
#include "oklog/base/text.h"
#include "oklog/query/no_match.h"
#include "oklog/query/terminal.h"
#include "oklog/store/catalogue_days.h"
#include "query/profile_json.h"

namespace {

using namespace oklog;

constexpr auto as_json = [](const auto& value) { return to_json(value); };

template <class Parse, class Write>
void check_round_trip(std::string_view text, Parse parse, Write write) {
  const auto read = parse(text);
  if (!read) {
    if constexpr (requires { read.error(); }) {
      const std::string& why = read.error().what;
      ASSERT(!why.empty() && printable(why) == why, "the error is printable");
    }
    return;
  }
  const std::string written = write(*read);
  const auto again = parse(written);
  ASSERT(again && write(*again) == written, "the value round-trips");
}

document::document_set shelf_with(const document::title& title, std::string_view text) {
  document::document_set all;
  document::edition edition;
  edition.text = text;
  (void)all.write(title, std::move(edition), ulid::lowest(1));
  return all;
}

void check_backup(std::string_view text) {
  check_round_trip(text, backup::parse_node_report, as_json);
  check_round_trip(text, backup::parse_manifest, as_json);
  const auto read = backup::parse_manifest(text);
  if (!read) return;
  for (const backup::listed_file& file : read->files) {
    for (const std::string& path : {file.path, backup::staged_path(file)}) {
      ASSERT(!path.starts_with('/') && ("/" + path + "/").find("/../") == path.npos,
             "the file is inside the backup");
    }
  }
}

void check_drop_responses(std::string_view text) {
  check_round_trip(text, drop::parse_rule_list, as_json);
  check_round_trip(text, drop::parse_plan, as_json);
  check_round_trip(text, drop::parse_taken, as_json);
}

void check_case_responses(std::string_view text) {
  check_round_trip(text, api::parse_case_view, as_json);
  check_round_trip(text, api::parse_case_list, as_json);
  (void)api::parse_case_added(text);
  (void)api::parse_export_noted(text);
}

void check_case_document(std::string_view text) {
  const document::document_set all = shelf_with({node::case_kind, "one"}, text);
  const node::case_ledger ledger = node::read_case_ledger(all);
  ASSERT(all.empty() || ledger.has_unreadable || !ledger.needed.empty(),
         "a case document always protects files");
  for (const auto& [name, open] : ledger.open) {
    ASSERT(document::valid_name(name) && open.bytes() == ledger.bytes, "the case is consistent");
  }
}

void check_hold(std::string_view text) {
  const auto parse = [](std::string_view from) {
    return restore_hold::find_record(shelf_with(restore_hold::record_title(), from));
  };
  check_round_trip(text, parse, as_json);
  const auto read = parse(text);
  ASSERT(!read || read->paused || member_in(parse_json(text), "paused") == false,
         "only an explicit value ends the hold");
}

void check_catalogue_text(std::string_view text) {
  check_round_trip(text, parse_stretches, format_stretches);
  check_round_trip(text, parse_extents, pack_extents);
  const auto days = parse_days(text, {});
  if (!days) return;
  std::vector<hash128> hashes;
  for (const auto& day : *days) hashes.push_back(day->hash);
  ASSERT(parse_days(pack_days(*days, hashes), *days) == days, "known days are found by their hash");
  const auto again = parse_days(pack_days(*days, {}), {});
  ASSERT(again && std::ranges::equal(*again, hashes, {}, &catalogue_day::hash),
         "the days round-trip");
}

// The bytes are encoded here, because mutations of Base64 text rarely produce valid extents.
void check_catalogue_bytes(std::string_view bytes) {
  const auto copies = unpack_copies(bytes);
  ASSERT(!copies || pack_copies(*copies) == bytes, "the replicas round-trip");
  std::string text;
  append_base64(text, bytes);
  check_catalogue_text(text);
}

// The text is the numbers of a query for `oklog changes` on one line, followed by a packed table.
void check_changes_table(std::string_view text) {
  std::string asked = changes::probe_spec(1).text();
  asked.resize(asked.find(',') + 1);  // This keeps the corpus valid when a version number changes.
  const auto question = changes::parse_saved_query(asked.append(take_until(text, '\n')));
  if (!question) return;
  ASSERT(changes::parse_saved_query(question->text()) != nullptr, "the query can be sent on");
  const std::unique_ptr<block_table> table = question->make_table();
  bytes_reader in(text);
  if (!table->unpack(in)) return;
  std::string packed;
  table->pack(packed);
  bytes_reader again(packed);
  ASSERT(table->unpack(again) && again.at_end(), "a table accepts its own packed form");
  if (const auto* overview = dynamic_cast<const changes::overview_table*>(table.get())) {
    overview->to_overview();
  } else {
    dynamic_cast<const changes::probe_table&>(*table).to_counts();
  }
}

void check_explanations(std::string_view text) {
  const std::string sentence = read_no_match(text).sentence();
  ASSERT(printable(sentence) == sentence, "the reasons for an empty result are printable");
  profile_json(read_profile(parse_json(text)));
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size == 0) return 0;
  const std::string_view text(reinterpret_cast<const char*>(data) + 1, size - 1);
  if (data[0] == 'a') check_round_trip(text, standing::parse_alert, as_json);
  if (data[0] == 'w')
    check_round_trip(text, standing::parse_weekly_period, standing::format_weekly_period);
  if (data[0] == 'r') check_round_trip(text, standing::parse_receiver, as_json);
  if (data[0] == 'd') check_round_trip(text, drop::parse_rule, drop::rule_text);
  if (data[0] == 'D') check_drop_responses(text);
  if (data[0] == 'b') check_backup(text);
  if (data[0] == 'c') check_case_document(text);
  if (data[0] == 'C') check_case_responses(text);
  if (data[0] == 'h') check_hold(text);
  if (data[0] == 'e') check_catalogue_bytes(text);
  if (data[0] == 'E') check_catalogue_text(text);
  if (data[0] == 't') check_changes_table(text);
  if (data[0] == 'x') check_explanations(text);
  return 0;
}
