// Opens a store segment from its last bytes, for readers to whom each read costs a request.
#pragma once

#include <cstdint>
#include <memory>
#include <string_view>

#include "oklog/segment/store_segment.h"

namespace oklog {

// How many of a file's last bytes are its footer. `tail` is the end of the file. Error: corruption.
result<std::uint64_t> footer_bytes_of(std::string_view tail, std::uint64_t file_bytes);

// As open_store_segment(), but the file's header is not read. `tail` includes the whole footer.
result<store_segment> open_by_tail(std::shared_ptr<data_file> file, std::string_view tail,
                                   std::uint64_t file_bytes);

}  // namespace oklog
