# Put your ring.yaml beside this playbook, install geobooth on all hosts, and run:
#
#   ansible-playbook -i inventory.ini site.yaml
- name: Make the ring match ring.yaml
  hosts: sites:arbitrators
  become: true
  gather_facts: false
  any_errors_fatal: true
  vars:
    first_site: '{{ groups.sites | first }}'
  tasks:
    - name: Copy the file to the sites
      ansible.builtin.copy: { src: ring.yaml, dest: /etc/booth/ring.yaml, mode: '0600' }
      when: inventory_hostname in groups.sites

    - name: Apply it, or create the ring
      ansible.builtin.command: geo apply /etc/booth/ring.yaml --json
      delegate_to: '{{ first_site }}'
      run_once: true
      register: applied
      changed_when: applied.rc in [0, 4] and (applied.stdout | from_json).isChanged
      # The output has the invitations, so the next task shows any error.
      failed_when: false
      no_log: true

    - name: Stop after an error
      ansible.builtin.fail: { msg: '{{ applied.stderr or applied.msg }}' }
      run_once: true
      when: applied.rc not in [0, 4]

    - name: Join the ring
      ansible.builtin.command: { cmd: geo join, stdin: '{{ own[0].invitation }}' }
      vars:
        own: "{{ (applied.stdout | from_json).invitations | selectattr('name', 'eq', inventory_hostname) | list }}"
      when: applied.rc == 4 and own | length > 0
      throttle: 1
      no_log: true

    - name: Apply it again, now that the hosts have joined
      ansible.builtin.command: geo apply /etc/booth/ring.yaml
      delegate_to: '{{ first_site }}'
      run_once: true
      when: applied.rc == 4
