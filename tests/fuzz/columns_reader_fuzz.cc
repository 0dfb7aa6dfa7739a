// The frames of a columnar block, as they are and with a correct hash. No input may crash the
// reader or make it allocate beyond its limits, and the lines that it gives are consistent.
#include <cstddef>
#include <cstdint>
#include <string>

#include "columns/frames.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  std::string frames(reinterpret_cast<const char*>(data), size);
  oklog::test::thorough_reader reader;
  (void)reader.read(frames);
  oklog::test::repair_hash(frames);
  (void)reader.read(frames);
  return 0;
}
