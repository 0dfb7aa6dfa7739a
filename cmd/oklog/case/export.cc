#include "cmd/oklog/case/export.h"

#include <filesystem>

#include "cmd/oklog/case/export_folder.h"
#include "cmd/oklog/case/request.h"
#include "cmd/oklog/case/screen.h"
#include "cmd/oklog/human.h"
#include "cmd/oklog/printer.h"
#include "cmd/oklog/query/request.h"
#include "oklog/base/shell_word.h"
#include "oklog/base/text.h"
#include "oklog/base/version.h"
#include "oklog/env/secret_file.h"
#include "oklog/query/terminal.h"

namespace oklog::cmd {
namespace {

constexpr std::uint64_t export_small_file_max = std::uint64_t{16} << 20;
constexpr const char* export_about_name = "case.json";
constexpr const char* export_signer_name = "signer.pub";
constexpr const char* export_signature_name = "SHA256SUMS.sig";
constexpr const char* export_request_name = "SHA256SUMS.tsq";
constexpr const char* export_reply_name = "SHA256SUMS.tsr";

struct exported_lines {
  std::uint64_t count = 0;
  coverage covered;
};

struct finished_export {
  api::case_view view;
  exported_lines lines;
  api::export_note note;
};

std::string sha256_text(std::string_view bytes) {
  return access::to_hex(access::sha256(bytes));
}

// Appends a record as "TIME TOPIC HOST line". Continuation lines are indented, so that they cannot
// be mistaken for separate records.
void append_readable(std::string& out, const json& record) {
  const std::string host = text_in(member_in(record, "labels"), "host");
  out.append(text_in(record, "time")).append(" ").append(text_in(record, "topic")).append(" ");
  append_printable(out, host.empty() ? "-" : host);
  const std::string text = text_in(record, "line");
  const char* before = " ";
  for (const std::string_view line : split(text, '\n')) {
    out += before;
    append_printable(out, line);
    before = "\n    ";
  }
  out += '\n';
}

env::awaitable<result<exported_lines>> export_lines(env::environment env, std::string url,
                                                    export_folder& to) {
  url += "/store/query?format=json&summary=1&to=" + format(ulid_max);
  CO_TRY_LET(auto answer, co_await begin_case_request(env, http::method::get, std::move(url)));
  answer.read_through(std::make_unique<summary_line>(true));
  CO_TRY_LET(export_folder::file* const exact, to.create("lines.jsonl"));
  CO_TRY_LET(export_folder::file* const readable, to.create("lines.txt"));
  exported_lines done;
  line_cutter lines;
  while (true) {
    CO_TRY_LET(const auto piece, co_await answer.next());
    if (!piece) break;
    std::string text;
    lines.feed(*piece, [&](std::string_view line) {
      ++done.count;
      append_readable(text, parse_json(line));
    });
    CO_TRY(exact->append(*piece));
    CO_TRY(readable->append(text));
  }
  done.covered = covered_by(answer);
  co_return done;
}

std::string about_export(const finished_export& e, wall_time now) {
  ordered_json additions = ordered_json::array();
  for (const api::case_addition& a : e.view.additions) {
    additions.push_back(api::case_addition_json.write(a));
  }
  const ordered_json about{{"case", e.view.name},
                           {"exported", format_rfc3339(now)},
                           {"version", OKLOG_VERSION},
                           {"lines", e.lines.count},
                           {"coverage", name(e.lines.covered.state)},
                           {"missing", gap_sentences(e.lines.covered.missing)},
                           {"additions", std::move(additions)}};
  return json_text(about, 2) + "\n";
}

result<> seal_export(export_folder& to, const std::optional<access::signer_key>& key,
                     api::export_note& note) {
  if (key) {
    TRY(to.add(export_signer_name, key->public_pem));
    note.signer = sha256_text(key->public_pem);
  }
  TRY_LET(const std::string manifest, to.seal());
  note.manifest = sha256_text(manifest);
  if (key) {
    TRY_LET(const std::string signature, access::sign_text(*key, manifest));
    TRY(to.add_beside(export_signature_name, signature));
  }
  TRY_LET(const std::string request, access::timestamp_request(access::sha256(manifest)));
  return to.add_beside(export_request_name, request);
}

// Asks the node to record the export, and returns a description of where it was recorded.
env::awaitable<result<std::string>> note_export(env::environment env, std::string url,
                                                api::export_note note) {
  std::vector<http::parameter> said;
  said.push_back({"manifest", note.manifest});
  if (!note.signer.empty()) said.push_back({"signer", note.signer});
  if (!note.timestamp.empty()) said.push_back({"timestamp", note.timestamp});
  url += "/exported?" + http::format_query(said);
  CO_TRY_LET(const std::string body, co_await ask_about_cases(env, http::method::post, url));
  CO_TRY_LET(const api::export_noted noted, api::parse_export_noted(body));
  co_return std::string(
      noted.in_topic
          ? "the oklog-audit topic"
          : "the log of the node that handled the export, because that node has no ingester");
}

std::string export_screen(const export_order& order, const finished_export& e,
                          const std::string& noted_in) {
  const std::string dir = shell_word(order.dir);
  std::string out = "Exported " + lines_text(e.lines.count) + " from the case " + order.name +
                    " to " + order.dir + ".\n";
  std::vector<std::string> warnings = partial_additions(e.view);
  if (e.lines.covered.state == coverage_state::partial) {
    warnings.emplace_back("The export is partial, and this is recorded in case.json.");
  }
  warnings.insert(warnings.end(), e.lines.covered.missing.begin(), e.lines.covered.missing.end());
  if (order.key.empty())
    warnings.emplace_back(
        "The export is not signed. To sign exports, create a key with `oklog case key` and pass it "
        "with -key.");
  for (const std::string& why : warnings) out += wrapped(printable(why), "! ");
  out += "\nSHA-256 of the manifest:\n  " + e.note.manifest + "\n";
  out += wrapped("This hash was recorded in " + noted_in +
                 ". To prove the date of the export later, either add a timestamp or also record "
                 "the hash somewhere that this cluster's operators cannot change.");
  out += "\nTo check the export:\n  cd " + dir + "\n  sha256sum SHA256SUMS\n";
  out += "  sha256sum -c SHA256SUMS\n";
  if (!order.key.empty()) {
    out += "  openssl dgst -sha256 -verify signer.pub -signature SHA256SUMS.sig SHA256SUMS\n";
    out +=
        "Check that signer.pub is the public key that you trust. Its SHA-256 is\n"
        "  " +
        e.note.signer;
    out += "\n";
  }
  return out + "\nTo add a timestamp, send SHA256SUMS.tsq to an RFC 3161 authority, then add its " +
         "reply:\n  oklog case export " + order.name + " " + dir + " -timestamp REPLY.tsr\n";
}

result<std::optional<access::signer_key>> read_export_key(env::filesystem& fs,
                                                          const std::string& path) {
  if (path.empty()) return std::optional<access::signer_key>();
  auto pem = env::read_secret_file(fs, path, export_small_file_max);
  if (!pem) return fail(errc::invalid, "-key: " + pem.error().what);
  auto key = access::read_signer_key(std::move(*pem));
  if (!key) return with_context("-key " + path, key.error());
  return std::optional(std::move(*key));
}

env::awaitable<result<int>> write_export(env::environment env, std::string base,
                                         const export_order& order, export_folder& to) {
  const std::string url = case_url(base, order.name);
  CO_TRY_LET(const auto key, read_export_key(env.fs, order.key));
  finished_export e;
  CO_TRY_LET(e.view, co_await ask_for_case(env, base, order.name));
  CO_TRY(to.begin());
  CO_TRY_LET(e.lines, co_await export_lines(env, url, to));
  CO_TRY_LET(const api::case_view after, co_await ask_for_case(env, base, order.name));
  if (!std::ranges::equal(after.additions, e.view.additions, {}, &api::case_addition::id,
                          &api::case_addition::id)) {
    co_return fail(errc::invalid, "the case changed during the export. Run the command again");
  }
  CO_TRY(to.add(export_about_name, about_export(e, env.clock.now())));
  CO_TRY(seal_export(to, key, e.note));
  CO_TRY_LET(const std::string noted_in, co_await note_export(env, url, e.note));
  (void)write_out(export_screen(order, e, noted_in));
  co_return e.lines.covered.state == coverage_state::partial ? exit_partial : exit_done;
}

struct stored_timestamp {
  access::timestamp_claim claim;
  api::export_note note;
};

std::string timestamp_screen(const export_order& order, const access::timestamp_claim& claim) {
  const std::string seconds = std::to_string(unix_ms(claim.time) / 1000);
  return "Added the timestamp, which states that the manifest existed at " +
         format_rfc3339(claim.time) + ".\n  signed by  " + claim.signer + "\n  issued by  " +
         claim.issuer + "\n" +
         wrapped(
             "oklog has not verified the signer, and anyone can create a certificate with these "
             "names. Verify the timestamp against a CA certificate that you trust:") +
         "  cd " + shell_word(order.dir) +
         "\n  openssl ts -verify -data SHA256SUMS -in SHA256SUMS.tsr -CAfile CA.pem\n"
         "After the signer's certificate expires, add -attime " +
         seconds + " to this command.\n";
}

result<stored_timestamp> store_timestamp(env::filesystem& fs, const export_order& order) {
  const auto read = [&fs](const std::string& path) -> result<std::string> {
    auto bytes = env::read_given_file(fs, path, export_small_file_max);
    if (!bytes) return fail(errc::invalid, bytes.error().what);
    return bytes;
  };
  const auto manifest = read(order.dir + "/" + manifest_name);
  if (!manifest) {
    return with_context(
        "-timestamp requires an existing export, so run the export without -timestamp first",
        manifest.error());
  }
  TRY_LET(const std::string about, read(order.dir + "/" + export_about_name));
  if (text_in(parse_json(about), "case") != order.name) {
    return fail(errc::invalid, order.dir + " is not an export of the case " + order.name);
  }
  TRY_LET(const std::string reply, read(order.timestamp));
  const auto claim = access::check_timestamp(reply, access::sha256(*manifest));
  if (!claim) return with_context(order.timestamp + " was not added", claim.error());
  const std::string path = order.dir + "/" + export_reply_name;
  if (const auto old = read(path); !old) {
    TRY(write_new_file(fs, path, reply));
    TRY(fs.sync_dir(order.dir));
  } else if (*old != reply) {
    return fail(errc::invalid,
                path + " already contains a different timestamp, so it was not replaced");
  }
  return stored_timestamp{*claim, {sha256_text(*manifest), "", format_rfc3339(claim->time)}};
}

result<std::string> write_case_key(env::filesystem& fs, const std::string& dir) {
  const std::string secret = dir + "/case.key";
  const std::string open = dir + "/case.pub";
  if (fs.facts_of(secret) || fs.facts_of(open)) {
    return fail(
        errc::invalid,
        dir + " already contains a key, so it was not replaced. To create a new key, choose " +
            "another directory");
  }
  TRY_LET(const access::signer_key key, access::make_signer_key());
  TRY(fs.make_dirs(dir));
  TRY(write_new_file(fs, secret, key.private_pem));
  TRY(write_new_file(fs, open, key.public_pem));
  std::error_code why;
  std::filesystem::permissions(open, std::filesystem::perms(0644), why);
  if (why) return fail(errc::io, open + ": " + why.message());
  TRY(fs.sync_dir(dir));
  return secret + " is the private key for signing exports. Keep it secret and off the nodes:\n" +
         "  oklog case export NAME DIR -key " + shell_word(secret) + "\nGive " + open +
         " to anyone who needs to verify the exports. Its SHA-256 is\n  " +
         sha256_text(key.public_pem) + "\n";
}

}  // namespace

env::awaitable<int> export_case(env::environment env, std::string base, export_order order) {
  export_folder to(env.fs, order.dir);
  const result<int> code = co_await write_export(env, std::move(base), order, to);
  if (code) co_return *code;
  to.discard();
  co_return say_case_failure(with_context("nothing was exported", code.error()));
}

env::awaitable<int> add_case_timestamp(env::environment env, std::string base, export_order order) {
  const auto stamp = store_timestamp(env.fs, order);
  if (!stamp) co_return say_case_failure(stamp.error());
  (void)write_out(timestamp_screen(order, stamp->claim));
  const auto noted = co_await note_export(env, case_url(base, order.name), stamp->note);
  if (noted) co_return exit_done;
  co_return say(
      "case",
      "the timestamp could not be recorded in the audit topic, so run this command again: " +
          noted.error().what,
      exit_error);
}

int make_case_key(env::filesystem& fs, const std::string& dir) {
  const auto said = write_case_key(fs, dir);
  if (!said) return say_case_failure(said.error());
  (void)write_out(*said);
  return exit_done;
}

}  // namespace oklog::cmd
