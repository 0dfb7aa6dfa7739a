// Fuzzes the files from which an agent reads the names of Docker and Podman containers. The input
// is used as Docker's configuration, as a log without a configuration, and as Podman's list.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>

#include "input/file/docker_names.h"
#include "oklog/base/assert.h"
#include "testing/sim/disk.h"

namespace {

using namespace oklog;

void check_names(const std::string& file, const std::string& text, const std::string& log) {
  sim::disk disk;
  disk.plant_file(file, text);
  const input::docker_names names = input::read_docker_names(disk, log);
  ASSERT(std::ranges::equal(names.labels, input::docker_label_names, {}, &label::name),
         "a container cannot set other labels");
  ASSERT(!names.labels.front().value.empty(), "a container always has a name");
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string text(reinterpret_cast<const char*>(data), size);
  const std::string id(64, 'a');
  const std::string docker_log = "/docker/" + id + "/" + id + "-json.log";
  check_names("/docker/" + id + "/config.v2.json", text, docker_log);
  check_names(docker_log, text, docker_log);
  check_names("/podman/containers.json", text, "/podman/" + id + "/userdata/ctr.log");
  return 0;
}
