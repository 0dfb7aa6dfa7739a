// oklog query -files DIRECTORY, or s3://...: the answer that a node with these lines would give.
#pragma once

#include <functional>
#include <string_view>
#include <utility>

#include "cmd/oklog/query/file_set.h"
#include "cmd/oklog/query/options.h"
#include "oklog/env/env.h"
#include "oklog/store/scan.h"

namespace oklog::cmd {

struct archive_answer {
  query_stats stats;
  coverage covered;
};

// Receives the matches of a search through one of two functions.
struct answer_taker {
  // Gets an answer's bytes as they would come over the wire. Returns false if it wants no more.
  std::function<bool(std::string_view)> bytes = {};
  std::function<void(const record_view&)> records = {};
};

// Stored lines that this process searches by itself.
class archive_source {
 public:
  virtual ~archive_source() = default;
  // Finds what there is for that query, or for narrower ones. Called once, first.
  virtual env::awaitable<result<>> open(const query& q) = 0;
  // Of its lowest and highest line; reversed if it has none.
  virtual std::pair<ulid, ulid> ids() const = 0;
  // Counts the matches instead, if `counts` is not null.
  virtual env::awaitable<archive_answer> search(const query& q, const answer_taker& take,
                                                time_histogram* counts) = 0;
};

// Prints the answer. Returns the exit code.
env::awaitable<int> query_archive(env::environment e, const flags& f, query_options o,
                                  archive_source& source);
env::awaitable<int> query_archives(env::environment e, const flags& f, query_options o,
                                   std::vector<named_file> directories);

// Hands over what the scan has ready. False if no more is wanted.
bool send_output(scan& from, const answer_taker& take);

}  // namespace oklog::cmd
