// Manages this node's replica of the cluster's documents (see document/document.h). They are stored
// in `documents.json` and exchanged with all other nodes, regardless of role (see
// exchanged_file.h).
//
// Use only on the event loop thread.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "node/access/authorizer.h"
#include "node/cluster/exchanged_file.h"
#include "node/cluster/membership.h"
#include "oklog/api/document_api.h"
#include "oklog/api/document_exchange_api.h"
#include "oklog/env/event.h"

namespace oklog::node {

inline constexpr const char* documents_name = "documents.json";

class document_keeper final : public api::document_service,
                              public api::document_exchange,
                              private exchange_protocol {
 public:
  // Validates a document whose text is already known to be a JSON object. The error is shown to the
  // document's author, and should name the invalid key or line.
  using check = std::function<result<>(std::string_view text)>;

  // An asynchronous version of `check`.
  using judge = std::function<env::awaitable<result<>>(document::title of, std::string text)>;

  // Validates a change or deletion, and may amend its text. The caller must await it immediately.
  using review = std::function<env::awaitable<result<>>(
      const http::request& by, const document::title& of, document::edition& next)>;

  // All arguments must outlive this object.
  document_keeper(env::environment env, membership& members, authorizer& auth,
                  metrics_registry& registry);

  void add_kind(std::string kind, check fit) {
    kinds_[std::move(kind)] = {std::move(fit), nullptr, true};
  }
  // Registers a kind of document that agents run instead of nodes. The owner of each agent's
  // machine decides what such a document may access. `decide` may be null.
  void add_agents_kind(std::string kind, check fit, judge decide) {
    kinds_[std::move(kind)] = {std::move(fit), std::move(decide), false};
  }
  // Registers a kind of document that is never run, and whose deletions must also be validated.
  void add_reviewed_kind(std::string kind, review look) {
    kinds_[std::move(kind)] = {nullptr, nullptr, false, std::move(look)};
  }
  // Registers an internal kind of document that only nodes write, and that the HTTP API hides.
  void add_private_kind(std::string kind) {
    const auto any = [](std::string_view) { return result<>{}; };
    kinds_[std::move(kind)] = {any, nullptr, false, nullptr, true};
  }
  // Adds a check that only write() runs, after the kind's other checks.
  void set_judge(const std::string& kind, judge decide) {
    kinds_.at(kind).decide = std::move(decide);
  }
  // Returns the text to save instead of `text`. `before` is the text that it replaces, or is empty.
  using completion = std::function<std::string(std::string text, std::string_view before)>;
  void set_completion(const std::string& kind, completion complete) {
    kinds_.at(kind).complete = std::move(complete);
  }
  // Limits a kind to `most` documents. `why` is appended to the error message.
  void limit_kind(const std::string& kind, std::size_t most, std::string why) {
    kinds_.at(kind).most = most;
    kinds_.at(kind).why_no_more = std::move(why);
  }
  // By default, a new version of a document inherits the previous version's runtime state. For this
  // kind, it does so only if `test` accepts the old and new texts. `test` runs in the thread pool.
  using state_test = bool (*)(std::string_view before, std::string_view after);
  void keep_state_if(const std::string& kind, state_test test) {
    kinds_.at(kind).keeps_state = test;
  }
  // Registers saved searches and dashboards. `upgraded` returns true if all nodes support them.
  void add_saved_kinds(std::function<bool()> upgraded);
  // Makes write() warn the client if only this node has saved a change, although the cluster has
  // other nodes.
  void warn_of_single_copies(std::function<bool()> has_other_nodes) {
    has_other_nodes_ = std::move(has_other_nodes);
  }
  // Loads the documents from the data directory `dir`. `own` is this node's ID. A damaged file is
  // renamed, and damaged_file() names it. The node must not start if this fails.
  env::awaitable<result<>> open(std::string dir, ulid own);
  // Exchanges documents with other nodes until the task is stopped.
  env::awaitable<void> run();

  // Validates a text as write() does. The kind must not have been added by add_reviewed_kind().
  result<> check_text(const std::string& kind, std::string_view text) const {
    return kinds_.at(kind).fit(text);
  }
  // Fails with `invalid` if the document uses local files or commands without permission.
  result<> may_reach_machine(const http::request& by, const document::title& of,
                             std::string_view text) const;

  // Returns a document's new text, or nullopt to leave it unchanged. The function runs in the
  // thread pool, and any text that it returns must depend only on its arguments.
  using amendment =
      std::function<std::optional<std::string>(const document::title&, std::string_view text)>;
  // Rewrites all documents of a kind, with "oklog" as the author. All nodes produce identical
  // versions, and a concurrent edit by a user wins. Fails with `io`, `no_space` or `cancelled`.
  env::awaitable<result<>> amend(std::string kind, amendment rewrite);
  // Writes a document as "oklog", without waiting for other nodes. Fails like amend().
  env::awaitable<result<>> write_own(document::title of, std::string text);
  // Waits until enough other nodes have saved this node's documents. Fails with `timeout`.
  env::awaitable<result<>> spread(const http::request& request);

  // This event is signaled, and version() increases, on every local or remote change.
  env::event& changed() { return changed_; }
  // Listeners run in the order in which they were added, before any task can see the change.
  void on_change(std::function<void()> listener) { listeners_.push_back(std::move(listener)); }
  std::uint64_t version() const { return file_.version(); }
  // Returns false while this node may be missing changes that other nodes have.
  bool caught_up() const;
  // Returns the path of a damaged file whose documents are missing, or "". They are missing until
  // another node supplies them, or an admin restores `documents.json` or deletes the damaged file.
  std::string damaged_file() const;
  // Returns true if the peer is known to have all of this node's documents.
  bool shared_with(const ulid& peer) const { return file_.confirmed().contains(peer); }

  // --- api::document_service
  const document::document_set& document_set() const override { return kept_->all; }
  bool knows(std::string_view kind) const override {
    const auto at = kinds_.find(std::string(kind));
    return at != kinds_.end() && !at->second.is_private;
  }
  env::awaitable<result<document::edition>> write(const http::request& by, document::title of,
                                                  document::edition next) override;

  // --- api::document_exchange
  ulid node() const override { return own_; }
  api::written_documents_ptr written() const override { return kept_; }
  env::awaitable<result<>> fetch_from(ulid from) override;

 private:
  struct kind_rules {
    check fit;
    judge decide;
    bool for_nodes = true;
    review look = nullptr;  // If set, this replaces `fit` and `decide`.
    bool is_private = false;
    std::size_t most = 0;  // The document limit for this kind, or 0 for none.
    std::string why_no_more = {};
    state_test keeps_state = nullptr;
    completion complete = nullptr;
  };
  using change_fn = std::function<result<bool>(document::document_set&)>;

  static result<> check_room(const kind_rules& rules, const document::document_set& all,
                             const document::title& of);
  // Writes the file even though the documents have not changed. An error is only logged.
  env::awaitable<void> rewrite();
  std::string file_text(const document::document_set& all) const;
  bool has_replacement() const;
  env::awaitable<void> check_damage();
  // `fn` runs in the thread pool and returns true if it changed anything.
  env::awaitable<result<bool>> change(change_fn fn);
  // Returns the other live nodes that support documents.
  std::vector<cluster::member> others() const;
  env::awaitable<result<bool>> pull(ulid peer, std::string api) override;
  env::awaitable<result<>> push(ulid peer, std::string api) override;
  void report_failure(const ulid& peer, const std::string& api, const error& why) override;
  std::optional<duration> fixed_pause() const;
  env::awaitable<void> wait_until_caught_up();
  void audit_change(const http::request& by, const document::title& of, const document::edition& e);

  env::environment env_;
  membership& members_;
  authorizer& authorizer_;
  api::document_peer_client client_;
  std::map<std::string, kind_rules> kinds_;
  std::function<bool()> upgraded_;
  std::function<bool()> has_other_nodes_;
  ulid own_;
  api::written_documents_ptr kept_;
  exchanged_file file_;  // file_.confirmed() lists the peers that have the same documents.
  env::event changed_;
  std::vector<std::function<void()>> listeners_;
  bool pulled_once_ = false;
  // The Unix time at which the file was found damaged, or 0 if no documents are missing.
  std::uint64_t damaged_ms_ = 0;
  std::size_t fetches_ = 0;  // The number of running fetches that other nodes requested.
  gauge in_force_;
};

}  // namespace oklog::node
