// Recognises this process's own log in the journal and in container logs. An agent that read its
// own log could feed on itself for ever.
#pragma once

#include <string>
#include <string_view>

#include "input/journal/journal_entry.h"
#include "oklog/env/fs.h"

namespace oklog::input {

struct own_process {
  std::string pid;
  std::string program;        // "oklog"
  std::string machine;        // its id, as the journal has it
  std::string cgroup;         // "/system.slice/oklog-agent.service"; empty: not known
  std::string container;      // Docker's id of it; empty: it is in none
  std::string pod;            // Kubernetes' id
  std::string pod_container;  // the container's name in it
};

// Of what /proc/self has in stat, cgroup and mountinfo.
own_process parse_own_process(std::string_view stat, std::string_view cgroups,
                              std::string_view mounts);
// Blocks. In the simulation there is none.
own_process find_own_process(env::filesystem& fs);

// In a service with several programs, only this program's entries count.
bool is_own_entry(const own_process& own, const journal_entry& entry);
// By the names that Docker and Kubernetes give to logs of containers.
bool is_own_file(const own_process& own, std::string_view place);

}  // namespace oklog::input
