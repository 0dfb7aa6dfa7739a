// Reads the matches in a time range from one node, and passes those that were not sent before to a
// `batch_sender`. Use this code only on the event loop thread.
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
  // `node` is a base URL. The time range in `question` is ignored.
  match_reader(env::environment env, std::string node, query question, transfer_progress& progress,
               output::batch_sender& to);

  struct found {
    coverage covered;
    bool at_once = true;  // True if read in one response, so `covered` describes the whole range.
    bool any = false;     // True if the range has any matches.
  };
  // Reads [from_ms, to_ms], however slow the output is. If a response is cut off, resumes after the
  // last record that was passed on. Fails like ask_records() if an attempt makes no progress.
  env::awaitable<result<found>> read(std::uint64_t from_ms, std::uint64_t to_ms);
  // Queues the records. Returns false and queues nothing if the queue stays full for `patience`.
  env::awaitable<bool> hand_on(batch records, duration patience);

  const query& question() const { return question_; }
  const http::client& client() const { return client_; }
  const std::string& node() const { return node_; }
  // Returns the timestamp that read() has reached.
  std::uint64_t at_ms() const { return next_.ms(); }

 private:
  env::awaitable<result<bool>> read_answer(ulid to, found& all);

  env::environment env_;
  std::string node_;
  query question_;
  transfer_progress& progress_;
  output::batch_sender& to_;
  http::client client_;
  ulid next_;
};

}  // namespace oklog::node
