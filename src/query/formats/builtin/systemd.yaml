name: systemd
description: The messages of systemd about its units, from the journal or from a syslog file
hints: [systemd]
programs: [systemd]
multiline: false
entries:
  - layout: '{unit:word}: {_:Main|Control} process exited, code={code:word}, status={exit_status:word}'
    level: warn
  - layout: "{unit:word}: Failed with result '{result:word}'."
    level: warn
  - '{unit:word}: Scheduled restart job, restart counter is at {restarts:number}.'
  - '{unit:word}: Deactivated successfully.'
  - layout: 'Failed to start {unit:word} - {_}'
    level: error
    common: true
  - layout: '{_:Starting|Started|Stopping|Stopped|Finished|Reloading|Reloaded} {unit:word} - {_}'
    common: true
  - regex: '(?:(?:Starting|Started|Stopping|Stopped|Finished) )?(?P<unit>[\w@:.\\-]+\.(?:service|socket|timer|mount|scope))(?:: |\.+$)'
    common: true
samples:
  - text: '2027-01-02T12:47:04.682524+01:00 web1 systemd[1]: redis-server.service: Main process exited, code=killed, status=11/SEGV'
    expect: {unit: redis-server.service, code: killed, exit_status: 11/SEGV, level: warn}
  - text: "cart.service: Failed with result 'exit-code'."
    expect: {unit: cart.service, result: exit-code}
  - text: 'Started cart.service - The shopping cart.'
    expect: {unit: cart.service}
  - text: 'cart.service: A process of this unit has been killed by the OOM killer.'
    expect: {unit: cart.service}
