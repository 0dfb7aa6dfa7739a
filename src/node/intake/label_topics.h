// Decides which streams of a push are stored if their topics come from labels (rule K35), and
// reports the others in the status. Loop thread only.
#pragma once

#include <string>
#include <vector>

#include "node/access/line_sender.h"
#include "node/cluster/new_formats.h"
#include "node/ingest/ingester.h"
#include "oklog/api/intake_service.h"

namespace oklog::node {

class label_topics {
 public:
  // `in` outlives it. `usual`: the template of -ingest.topic, or empty.
  label_topics(ingester& in, std::string usual) : in_(in), usual_(std::move(usual)) {}

  const std::string& usual() const { return usual_; }
  // Withholds what `who` may not write, or the node has no room for. Fills in the answer's
  // `status`, `why` and `forbidden`.
  api::intake_answer screen(intake::delivery& all, const line_sender& who,
                            const std::string& sender);
  std::vector<api::notice> attention(const new_formats& formats) const;

 private:
  struct warning {
    api::notice notice;
    boot_time until{};
  };

  ingester& in_;
  std::string usual_;
  boot_time in_use_until_{};
  warning forbidden_;
  warning surplus_;
};

}  // namespace oklog::node
