// Runs complete nodes and provides helpers for erasures. The nodes have no bucket by default.
//
//   erasure_cluster c(3);
//   c.start_cluster();
//   c.send_hour(0, c.hour() - 2, 10, "secret");
//   const ulid id = c.erase({{"q", "secret"}});  // Returns once all nodes have the erasure.
//   CHECK(c.lines(1, "q=secret").empty());
//   CHECK(c.soon_gone(id));                      // Checks the receipt.
//   CHECK(c.files_with("secret").empty());
#pragma once

#include "features/bucket/node/bucket_cluster.h"
#include "features/erase/erase_api.h"
#include "oklog/base/error_cause.h"
#include "oklog/base/text.h"
#include "oklog/segment/block.h"

namespace oklog::node_test {

class erasure_cluster : public bucket_cluster {
 public:
  static constexpr duration erase_delay = std::chrono::seconds(2);

  explicit erasure_cluster(std::size_t count, std::uint64_t seed = 1, bool with_bucket = false)
      : bucket_cluster(count, seed) {
    for (std::size_t i = 0; i < count; ++i) {
      config[i].st.erase_delay = erase_delay;
      config[i].in.machine = "n" + std::to_string(i);
      if (!with_bucket) config[i].st.bucket.client = {};
    }
  }

  api::erase_client admin(std::size_t i) {
    return {client_env(), "http://" + host(i).ip() + ":7650"};
  }
  result<api::erase_preview> find(const parameters& question, std::size_t i = 0) {
    api::erase_client client = admin(i);
    return world.run(client.find(question));
  }
  result<api::erase_confirmation> confirm(const ulid& id, std::size_t i = 0,
                                          bool allow_partial = false) {
    api::erase_client client = admin(i);
    return world.run(client.confirm(id, allow_partial));
  }
  // Previews and confirms an erasure. Fails the test if either step fails.
  ulid erase(const parameters& question, std::size_t i = 0, bool allow_partial = false) {
    const auto preview = find(question, i);
    if (!preview) FAIL(preview.error().what);
    const auto done = confirm(preview->id, i, allow_partial);
    if (!done) FAIL(done.error().what);
    return done->id;
  }
  // Erases lines while too few stores are up. Fails the test unless the erasure stays unconfirmed.
  ulid erase_unconfirmed(const parameters& question, std::size_t i = 0) {
    const ulid id = find(question, i).value().id;
    const auto done = confirm(id, i, true);
    REQUIRE_FALSE(done);
    REQUIRE(has_cause(done.error(), api::erasure_unconfirmed_cause));
    return id;
  }
  result<std::vector<api::erase_receipt>> receipts(std::size_t i = 0, std::optional<ulid> id = {}) {
    api::erase_client client = admin(i);
    return world.run(client.receipts(id));
  }
  api::erase_receipt receipt(const ulid& id, std::size_t i = 0) {
    const auto all = receipts(i, id);
    if (!all) FAIL(all.error().what);
    return all->at(0);
  }
  // Returns true if, within `patience`, the receipt reports that the lines are gone everywhere.
  bool soon_gone(const ulid& id, std::size_t i = 0, duration patience = std::chrono::minutes(6)) {
    const bool gone = soon([&] { return receipt(id, i).gone; }, patience);
    if (!gone) UNSCOPED_INFO(to_json(receipts(i, id).value()));
    return gone;
  }

  // Returns the text of each line that a query over all times finds. `question` is appended to the
  // query string.
  std::vector<std::string> lines(std::size_t i, const std::string& question = "") {
    const std::string body = get(i, "/store/query?from=1970-01-01T00:00:00Z&" + question);
    std::vector<std::string> texts;
    for (std::string_view rest = body; !rest.empty();) {
      const std::string_view line = take_until(rest, '\n');
      if (line.empty()) continue;
      if (!parse_ulid(line.substr(0, ulid::text_size))) FAIL(body);
      texts.emplace_back(line.substr(ulid::text_size + 1));
    }
    return texts;
  }

  // Returns a name such as "n1:data/store/NAME" for each file that contains `text`, either as plain
  // bytes or inside a block. Erasure files contain their queries, so they are skipped unless
  // `also_erasures` is set.
  std::vector<std::string> files_with(std::string_view text, bool also_erasures = false) {
    std::vector<std::string> found;
    for (std::size_t i = 0; i < config.size(); ++i) {
      for (const std::string& path : files_of(i)) {
        if (!also_erasures && path.find("/erasures/") != std::string::npos) continue;
        const auto bytes = env::read_file(host(i).stored(), path, std::uint64_t{1} << 30);
        if (bytes && has_text(*bytes, text)) found.push_back(config[i].in.machine + ":" + path);
      }
    }
    return found;
  }
  // Returns the paths of all files in the data directories of node `i`.
  std::vector<std::string> files_of(std::size_t i) {
    std::vector<std::string> files;
    std::vector<std::string> directories{config[i].in.path, config[i].st.log.path};
    while (!directories.empty()) {
      const std::string dir = directories.back() + "/";
      const auto entries = host(i).stored().list(directories.back());
      directories.pop_back();
      if (!entries) continue;
      for (const env::dir_entry& e : *entries) {
        (e.kind == env::file_kind::directory ? directories : files).push_back(dir + e.name);
      }
    }
    return files;
  }

  // Blocks are located by their leading bytes, so that damaged files and objects can also be
  // searched.
  static bool has_text(std::string_view bytes, std::string_view text) {
    bool found = bytes.find(text) != std::string_view::npos;
    for (std::size_t at = 0; !found && at < bytes.size(); ++at) {
      const auto size = size_of_block_at(bytes.substr(at));
      if (!size) continue;
      const auto records = decode_block(bytes.substr(at, *size));
      if (!records) continue;
      records->for_each(
          [&](const record_view& r) { found = found || r.text.find(text) != r.text.npos; });
    }
    return found;
  }

 private:
  static std::optional<std::size_t> size_of_block_at(std::string_view bytes) {
    if (bytes.size() < block_probe_bytes) return std::nullopt;
    const std::uint64_t frame = header_frame_size(bytes);
    if (frame == 0 || frame > bytes.size()) return std::nullopt;
    const auto header = read_block_header(bytes.substr(0, frame), 0);
    return header ? std::optional(header->bytes()) : std::nullopt;
  }
};

}  // namespace oklog::node_test
