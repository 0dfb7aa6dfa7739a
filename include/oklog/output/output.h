// An output is an external system that receives records, such as Elasticsearch, Kafka, a file or
// another cluster. Each kind of output implements this interface in its own source file.
//
// A batch is retried until the destination accepts it, so records can arrive twice. An output sends
// the record IDs too if the destination can use them to drop duplicates. Loop thread only.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/result.h"
#include "oklog/base/time.h"
#include "oklog/env/env.h"
#include "oklog/record/batch.h"

namespace oklog::output {

// An output's limits on batches, which `batch_sender` enforces.
struct terms {
  std::size_t bytes_max = std::size_t{1} << 20;  // Bytes of text. A single record may exceed this.
  std::uint32_t records_max = 10'000;
  duration wait_max = std::chrono::milliseconds(200);  // The longest wait for a batch to fill.
  unsigned at_once = 1;  // The limit on batches in flight (at most 16). Use 1 if order matters.
};

// A record that the destination will never accept. It is set aside so that delivery can continue.
struct refused_record {
  std::uint32_t number = 0;  // The record's index in its batch.
  std::string why;           // The reason that the destination gave.
  // The HTTP status and the error type, if there are any. Unlike `why`, it never quotes the line.
  std::string status = {};
};

class output {
 public:
  virtual ~output() = default;
  virtual terms wants() const = 0;
  // Sends a batch and returns the rejected records. All other records were accepted. After an
  // error, whose text is shown to users, the caller must retry the same batch. Fails with `invalid`
  // if an operator must fix something first (such as a 401 or a missing index), and otherwise with
  // `busy`, `unavailable`, `timeout`, `closed`, `io`, `no_space` or `cancelled`.
  virtual env::awaitable<result<std::vector<refused_record>>> give(const batch& records) = 0;
  // Called when there are no more records for now. Finalizes open data, such as a compressed file.
  virtual env::awaitable<result<>> finish() { co_return result<>{}; }
};

// Holds an output's options, such as "password.file", "token.file", "ca.file" and "header". Other
// options depend on the kind of output. Files are read on the machine that runs the output.
using settings = std::map<std::string, std::string>;

// Opens an output, which does not connect until the first give(). The address can be
// es://HOST[:9200]/INDEX, es+https://..., kafka://BROKER[,BROKER]/TOPIC, loki://HOST[:3100],
// loki+https://, syslog://HOST[:514], syslog+tls://, http://, https:// or file:PATH. INDEX, TOPIC
// and PATH may contain placeholders such as %Y and {topic}, which are expanded for each record
// (time_names.h). Fails with `invalid` and a message that describes the expected input.
result<std::unique_ptr<output>> open(env::environment env, const std::string& address,
                                     const settings& how);
// Validates an address and its settings without opening the output, since another node may run it.
result<> check(const std::string& address, const settings& how);
// Returns the address for display, without any password or webhook path.
std::string shown(const std::string& address);

}  // namespace oklog::output
