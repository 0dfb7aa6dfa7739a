// Records which named set owns each configuration object, for `oklog config apply -prune`. Objects
// are identified as "KIND/NAME", using their document's kind and name. This code does no I/O.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/document/document.h"

namespace oklog::node {

inline constexpr std::string_view config_sets_kind = "config";

// Returns the object's current version, or null if there is no such configuration object.
const document::edition* find_config_object(const document::document_set& all,
                                            const document::title& of);
bool is_config_kind(std::string_view kind);
document::title title_of_config_object(std::string_view object);

// Maps each owned object to the name of its set.
std::map<std::string, std::string> config_owners(const document::document_set& all);

// Returns the title of the document that records which set owns this object.
document::title owner_record_of(std::string_view object);

// Returns the updated text of `record`, in which `set` owns all of the `objects` that exist.
std::string with_config_owner(const document::document_set& all, const document::title& record,
                              const std::vector<std::string>& objects, const std::string& set);

}  // namespace oklog::node
