// Reads the matches of a time range from one node, and passes the new ones to a batch_sender. Loop
// thread only.
#pragma once

#include <cstdint>
#include <string>

#include "features/standing/node/transfer_progress.h"
#include "oklog/api/records_api.h"
#include "oklog/env/env.h"
#include "oklog/http/client.h"
#include "oklog/output/batch_sender.h"
#include "oklog/query/query.h"

namespace oklog::node {

class match_reader {
 public:
  // `node`: a base URL. The time range of `question` is ignored.
  match_reader(env::environment env, std::string node, query question, transfer_progress& progress,
               output::batch_sender& to);

  struct found {
    coverage covered;
    bool at_once = true;  // read in one response; only then `covered` applies to it all
  };
  // Reads [from_ms, to_ms], however slow the output is. If a response breaks off, it resumes after
  // what was passed on. Errors: those of ask_records(), if an attempt makes no progress.
  env::awaitable<result<found>> read(std::uint64_t from_ms, std::uint64_t to_ms);
  // False if there was no room within `patience`; then none of the records was taken.
  env::awaitable<bool> hand_on(batch records, duration patience);

  const query& question() const { return question_; }
  const http::client& client() const { return client_; }
  const std::string& node() const { return node_; }
  // How far read() has got.
  std::uint64_t at_ms() const { return next_.ms(); }

 private:
  env::awaitable<result<bool>> read_answer(ulid to, coverage& covered);

  env::environment env_;
  std::string node_;
  query question_;
  transfer_progress& progress_;
  output::batch_sender& to_;
  http::client client_;
  ulid next_;
};

}  // namespace oklog::node
