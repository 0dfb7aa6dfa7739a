// Validates the documents of custom log formats, and gives the current formats to the node's
// queries. It also reports lines that do not fit their format, and rules that have lost a field.
// Use this class only on the event loop.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "features/formats/fit_watch.h"
#include "features/formats/lost_fields.h"
#include "node/feature.h"
#include "oklog/document/document.h"
#include "oklog/query/formats/log_format.h"

namespace oklog::node {

class formats_feature final : public feature {
 public:
  explicit formats_feature(const node_core& core);  // `core` must outlive this object.

  void add_routes(http::router& /*routes*/) override {}
  void add_status(api::node_status& s) const override;

 private:
  result<> check(std::string_view text) const;
  void read_documents();

  const node_core& core_;
  std::map<document::version, result<format_ptr>> parsed_;  // Holds only current versions.
  std::vector<api::notice> unused_;  // Reports the formats that this node cannot use.
  formats::fit_watch fits_;
  // The status fills this cache, and any change to the documents clears it.
  mutable std::optional<std::vector<formats::field_loss>> losses_;
};

}  // namespace oklog::node
