#include "features/cases/node/case_book.h"

#include "node/cluster/ask_members.h"
#include "oklog/cluster/node_name.h"

namespace oklog::node {

std::string store_for_people(const cluster::member& m) {
  const std::string name = cluster::node_name_of(m.data);
  return (name.empty() ? format(m.id) : name) + " (" + format(m.data.api()) + ")";
}

std::string silent_store(const cluster::member& m, const error& why) {
  return "the store " + store_for_people(m) + " did not respond: " + why.what;
}

case_book::case_book(env::environment env, const membership& members, const roster_keeper& roster,
                     document_keeper& documents)
    : env_(env), members_(members), roster_(roster), documents_(documents) {
  documents_.add_private_kind(case_kind);
}

std::shared_ptr<const case_ledger> case_book::ledger() {
  if (!ledger_ || version_ != documents_.version()) {
    version_ = documents_.version();
    ledger_ = std::make_shared<const case_ledger>(read_case_ledger(documents_.document_set()));
  }
  return ledger_;
}

std::vector<cluster::member> case_book::other_stores() const {
  return members_.others([](const cluster::member& m) {
    return in_service(m) && has_store(m.data.role) && keeps_up(m, cluster::cases_format);
  });
}

std::vector<std::string> case_book::absent_stores() const {
  std::vector<std::string> absent;
  if (!members_.doubt().empty()) absent.push_back(members_.doubt());
  for (const cluster::store_entry* e : roster_.roster().counted()) {
    const cluster::member* const m = members_.find(e->id);
    if (m != nullptr && in_service(*m)) continue;
    const std::string who = m != nullptr ? store_for_people(*m) : format(e->id);
    absent.push_back(std::string("the store ").append(who).append(" is not running"));
  }
  return absent;
}

env::awaitable<result<bool>> case_book::fetch_from(ulid store) {
  CO_TRY(co_await documents_.fetch_from(store));
  co_return true;
}

env::awaitable<std::vector<std::string>> case_book::catch_up() {
  const member_question<bool> ask = [this](const cluster::member& m) { return fetch_from(m.id); };
  const auto answers = co_await ask_members<bool>(env_.loop, other_stores(), case_peer_wait, ask);
  std::vector<std::string> unheard = absent_stores();
  for (const auto& one : answers) {
    if (!one.answer) unheard.push_back(silent_store(one.member, one.answer.error()));
  }
  co_return unheard;
}

env::awaitable<result<std::string>> case_book::write(const http::request& by,
                                                     std::map<std::string, std::string> documents) {
  std::size_t bytes = ledger()->document_bytes;
  for (const auto& each : documents) bytes += each.second.size();
  if (bytes > case_documents_bytes_max) {
    co_return fail(errc::no_space,
                   "the metadata of the open cases would exceed the limit of 4 MiB. Export and "
                   "close a case first");
  }
  std::string warning;
  for (const auto& each : documents) {
    const document::title title{case_kind, each.first};
    document::edition next;
    next.text = each.second;
    const auto written = co_await documents_.write(by, title, std::move(next));
    if (written) continue;
    if (documents_.document_set().find(title) == nullptr) co_return written.error();
    warning =
        "some nodes have not confirmed the added lines yet, and will be updated when they are "
        "reachable again";
  }
  co_return warning;
}

env::awaitable<result<>> case_book::close(const http::request& by,
                                          std::vector<std::string> documents) {
  for (const std::string& name : documents) {
    const document::title title{case_kind, name};
    const document::edition* const now = documents_.document_set().find(title);
    if (now == nullptr) continue;
    document::edition next;
    next.before = now->at;
    next.deleted = true;
    const auto written = co_await documents_.write(by, title, std::move(next));
    if (!written && documents_.document_set().find(title) != nullptr) {
      co_return with_context("the case was only partly closed, so run the command again",
                             written.error());
    }
  }
  co_return result<>{};
}

}  // namespace oklog::node
