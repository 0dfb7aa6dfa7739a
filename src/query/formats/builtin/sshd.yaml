name: sshd
description: The messages of OpenSSH's server and of sudo, from the journal or from a syslog file
hints: [ssh, sudo, auth.log, /secure]
programs: [sshd, sshd-session, sshd-auth, sudo]
multiline: false
# A client chooses its user name, so each pattern takes the address that is last in the line. If the
# client's text may also follow the address, a line with two addresses has no client or user.
entries:
  - '{result:Failed|Postponed} {auth_method:word} for invalid user from {client} port {_:number} ssh2'
  - '{result:Accepted|Failed|Postponed|Partial} {auth_method:publickey|hostbased} for {_} port {_:number} ssh2: {_} port {_:number} ssh2{_}'
  - '{result:Accepted|Failed|Postponed|Partial} {auth_method:word} for {_:invalid user |}{user} from {client} port {_:number} ssh2{_: [preauth]|}'
  - '{result:Accepted|Failed|Postponed|Partial} {auth_method:word} for {_} port {_:number} ssh2: {_} port {_:number} ssh2: {_}'
  - '{result:Accepted|Failed|Postponed|Partial} {auth_method:word} for {_:invalid user |}{user} from {client} port {_:number} ssh2: {_}'
  - 'message repeated {repeated:number} times: [ {result:Accepted|Failed} {auth_method:word} for {_:invalid user |}{user} from {client} port {_:number} ssh2]'
  - 'Invalid user from {client} port {_:number}'
  - 'Invalid user {user} from {client} port {_:number}'
  - 'error: maximum authentication attempts exceeded for {_:invalid user |}{user} from {client} port {_:number} ssh2 [preauth]'
  - '{_:Connection closed by|Connection reset by|Disconnected from} {_:authenticating |invalid |}user {user} {client} port {_:number}{_: [preauth]|}'
  - '{_:Connection closed by|Connection reset by|Disconnected from} invalid user {client} port {_:number}{_: [preauth]|}'
  - 'Disconnecting {_:authenticating|invalid} user {_} port {_:number}: {_} port {_:number}: {_}'
  - 'Disconnecting invalid user {client} port {_:number}: {_}'
  - 'Disconnecting {_:authenticating|invalid} user {user} {client} port {_:number}: {_}'
  - layout: '{_:Connection closed by|Connection reset by|Connection from|Disconnected from|Received disconnect from|Unable to negotiate with|banner exchange: Connection from} {client} port {_:number}{_}'
    common: true
  - layout: 'User {user} from {client} not allowed because {_}'
    common: true
  - 'pam_unix({_:sshd|sudo|sudo-i}:auth): authentication failure; {_} rhost={client:text} user={user}'
  - 'pam_unix({_:sshd|sudo|sudo-i}:auth): authentication failure; {_} rhost={client}'
  - 'pam_unix({_:sshd|sudo|sudo-i}:auth): authentication failure; {_}'
  - 'pam_unix({_:sshd|sudo|sudo-i}:session): session {_:opened|closed} for user {user:word}({_}'
  - 'pam_unix({_:sshd|sudo|sudo-i}:session): session {_:opened|closed} for user {user:word} {_}'
  - '{user:word} : {_:HOST|TTY|CHROOT|PWD}={_} ; USER={target_user:word} ; {_}COMMAND={command}'
  # Any text before sudo's first key is the reason why it refused the command.
  - '{user:word} : {reason} ; {_:HOST|TTY|CHROOT|PWD}={_} ; USER={target_user:word} ; {_}COMMAND={command}'
  - layout: 'Server listening on {_:word} port {_:number}.'
    common: true
samples:
  - text: '2027-01-02T12:46:32.101118+01:00 web1 sshd[1081]: Failed password for root from 192.0.2.66 port 40723 ssh2'
    expect: {result: Failed, auth_method: password, user: root, client: 192.0.2.66}
  - text: 'Failed password for invalid user x from 10.0.0.1 port 1 ssh2 from 192.0.2.77 port 37885 ssh2'
    expect: {user: x from 10.0.0.1 port 1 ssh2, client: 192.0.2.77}
  - text: 'Accepted publickey for deploy from 2001:db8::5 port 53961 ssh2: ED25519 SHA256:TeMXFD1BK63fQ5fDRY39r2WaVdp'
    expect: {result: Accepted, user: deploy, client: '2001:db8::5'}
  - text: 'Connection closed by authenticating user root 192.0.2.66 port 40723 [preauth]'
    expect: {user: root, client: 192.0.2.66}
  - text: 'pam_unix(sshd:auth): authentication failure; logname= uid=0 euid=0 tty=ssh ruser= rhost=192.0.2.66  user=root'
    expect: {user: root, client: 192.0.2.66}
  - text: 'Jan  2 12:46:41 web1 sudo:   deploy : TTY=pts/0 ; PWD=/srv ; USER=root ; COMMAND=/usr/bin/systemctl restart shop'
    expect: {user: deploy, target_user: root, command: /usr/bin/systemctl restart shop}
  - text: '  deploy : user NOT in sudoers ; PWD=/ ; USER=root ; COMMAND=/usr/bin/true'
    expect: {user: deploy, reason: user NOT in sudoers}
  - text: 'Failed none for invalid user  from 192.0.2.77 port 37885 ssh2'
    expect: {user: '', client: 192.0.2.77}
