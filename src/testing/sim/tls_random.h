// Seeds OpenSSL's random numbers, so that a simulation with keys, certificates and handshakes can
// be replayed. Affects the whole process: never use it in one that holds secrets.
#pragma once

#include <cstdint>

namespace oklog::sim {

void seed_tls(std::uint64_t seed);

}  // namespace oklog::sim
