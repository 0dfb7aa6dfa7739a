// Decides which streams of a push request are stored when topics come from labels (rule K35), and
// reports the rejected streams to the loss log. Use only on the event loop thread.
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
  // `in` must outlive this object. `usual` is the template from -ingest.topic, or empty.
  label_topics(ingester& in, std::string usual) : in_(in), usual_(std::move(usual)) {}

  const std::string& usual() const { return usual_; }
  // Removes the streams that `who` may not write, or that exceed the node's topic limit. Sets
  // `status`, `why` and `forbidden` in the result.
  api::push_response screen(intake::delivery& all, const line_sender& who,
                            const std::string& sender);
  std::vector<api::notice> attention(const new_formats& formats) const;

 private:
  ingester& in_;
  std::string usual_;
  boot_time in_use_until_{};
};

}  // namespace oklog::node
