// Creates and ends erasures. It searches the cluster and keeps the preview, and on confirmation it
// saves the erasure and sends it to all nodes. Loop thread only.
#pragma once

#include <functional>
#include <set>

#include "features/erase/erase_api.h"
#include "features/erase/node/erasure_confirmer.h"
#include "features/erase/node/erasure_previews.h"
#include "features/erase/node/erasure_receipts.h"
#include "oklog/cluster/abilities.h"

namespace oklog::node {

class authorizer;
class disk_watch;
class document_keeper;
class erasure_search;
class erasure_tally;
class storer;
struct query_services;

class erasure_maker final : public api::erase_service {
 public:
  // These objects must outlive the `erasure_maker`.
  struct parts {
    erasure_keeper& keeper;
    new_formats& formats;
    query_services& queries;
    const document_keeper& documents;
    authorizer& access;
    erasure_confirmer& confirmer;
    const erasure_receipts& receipts;
    storer& store;
    const env::clock& own_clock;  // The node's clock, without the cluster's correction.
    const membership& members;
    const disk_watch& disk;
  };
  // `env` must contain the clock that is used to timestamp lines.
  erasure_maker(env::environment env, const parts& of) : env_(env), of_(of) {}

  env::awaitable<result<>> find(erasure_request what, bool dry_run, http::responder& out) override;
  env::awaitable<result<api::erase_confirmation>> confirm(const http::request& by, ulid id,
                                                          bool allow_partial) override;
  env::awaitable<result<api::erase_confirmation>> end(const http::request& by, ulid id) override;
  void expire_previews() { previews_.expire(env_.clock.boot()); }

 private:
  result<> check_members(cluster::formats what) const;
  ulid last_id_now() const;
  result<> check_clock(const ulid& until) const;
  result<> check_room(std::size_t records) const;
  env::awaitable<bool> fits_on_disks(std::uint64_t lines) const;
  env::awaitable<result<erased_ptr>> list_lines(erasure_search& search, const erasure_tally& tally,
                                                query q) const;
  env::awaitable<result<erased_ptr>> list_future_lines(erasure_search& search,
                                                       const erasure_tally& tally, query q) const;
  env::awaitable<result<erased_ptr>> choose_lines(erasure_search& search, erasure_tally& tally,
                                                  const erasure_request& what,
                                                  const erasure_facts& facts) const;
  env::awaitable<result<api::erase_preview>> make_preview(erasure_request what, bool dry_run,
                                                          std::size_t memory, http::responder& out);
  env::awaitable<void> add_lines_since_preview(erasure& e, ulid searched_to);
  env::awaitable<void> count_lines_since_preview(erasure& e, ulid searched_to);
  env::awaitable<result<>> write(const http::request& by, waiting_erasure shown);
  result<> check_members_can_stop() const;
  env::awaitable<result<erasure>> stop(erasure e) const;
  env::awaitable<result<erasure>> reopen(erasure e) const;
  env::awaitable<result<api::erase_confirmation>> tell_all(ulid id, bool ending);
  error unconfirmed_error(const ulid& id, const erasure_quorum& quorum, const std::set<ulid>& peers,
                          bool ending) const;
  std::string name_of(const http::request& by) const;
  void audit(const http::request& by, const std::string& what);

  env::environment env_;
  parts of_;
  erasure_previews previews_;
  std::set<ulid> confirming_;
};

}  // namespace oklog::node
