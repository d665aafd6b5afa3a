<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="3" num_updates="9" admin_epoch="0" cib-last-written="Tue Dec 29 06:05:05 2026" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-have-watchdog" name="have-watchdog" value="false"/>
        <nvpair id="cib-bootstrap-options-cluster-infrastructure" name="cluster-infrastructure" value="geobooth"/>
        <nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="cluster1-node1"/>
    </nodes>
    <resources>
      <clone id="postgres-db-clone">
        <primitive id="postgres-db" class="ocf" type="postgres" provider="geobooth">
          <instance_attributes id="postgres-db-instance_attributes">
            <nvpair id="postgres-db-instance_attributes-bindir" name="bindir" value="/usr/lib/postgresql/15/bin"/>
            <nvpair id="postgres-db-instance_attributes-config" name="config" value="/etc/postgresql/15/main/postgresql.conf"/>
            <nvpair id="postgres-db-instance_attributes-keep_wal" name="keep_wal" value="2048MB"/>
            <nvpair id="postgres-db-instance_attributes-log" name="log" value="/var/log/postgresql/postgresql-15-main.log"/>
            <nvpair id="postgres-db-instance_attributes-pgdata" name="pgdata" value="/var/lib/postgresql/15/main"/>
            <nvpair id="postgres-db-instance_attributes-port" name="port" value="5432"/>
            <nvpair id="postgres-db-instance_attributes-ring" name="ring" value="/etc/booth/booth.conf"/>
            <nvpair id="postgres-db-instance_attributes-ticket" name="ticket" value="db"/>
          </instance_attributes>
          <operations>
            <op name="demote" interval="0s" timeout="4s" id="postgres-db-demote-interval-0s"/>
            <op name="monitor" interval="2s" timeout="20s" role="Promoted" id="postgres-db-monitor-interval-2s"/>
            <op name="monitor" interval="3s" timeout="20s" role="Unpromoted" id="postgres-db-monitor-interval-3s"/>
            <op name="promote" interval="0s" timeout="120s" id="postgres-db-promote-interval-0s"/>
            <op name="start" interval="0s" timeout="30s" id="postgres-db-start-interval-0s"/>
            <op name="stop" interval="0s" timeout="3s" id="postgres-db-stop-interval-0s"/>
          </operations>
        </primitive>
        <meta_attributes id="postgres-db-clone-meta_attributes">
          <nvpair id="postgres-db-clone-meta_attributes-clone-max" name="clone-max" value="1"/>
          <nvpair id="postgres-db-clone-meta_attributes-promotable" name="promotable" value="true"/>
        </meta_attributes>
      </clone>
    </resources>
    <constraints>
      <rsc_ticket loss-policy="demote" rsc-role="Promoted" ticket="db" rsc="postgres-db-clone" id="ticket-db-postgres-db-clone-Promoted"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="cluster1-node1" in_ccm="true" crmd="online" join="member" expected="member" crm-debug-origin="geobooth">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="postgres-db" type="postgres" class="ocf" provider="geobooth">
            <lrm_rsc_op id="postgres-db_last_0" operation_key="postgres-db_promote_0" operation="promote" crm-debug-origin="geobooth" crm_feature_set="3.16.1" transition-key="3:8:0:2291a5995422c21e" transition-magic="0:0;3:8:0:2291a5995422c21e" exit-reason="" on_node="cluster1-node1" call-id="3" rc-code="0" op-status="0" interval="0" last-rc-change="1798524306" exec-time="782" queue-time="0" op-digest="5a3db2be54a6cf08e44c1aa95cc2928a"/>
            <lrm_rsc_op id="postgres-db_monitor_2000" operation_key="postgres-db_monitor_2000" operation="monitor" crm-debug-origin="geobooth" crm_feature_set="3.16.1" transition-key="4:8:8:2291a5995422c21e" transition-magic="0:8;4:8:8:2291a5995422c21e" exit-reason="" on_node="cluster1-node1" call-id="4" rc-code="8" op-status="0" interval="2000" last-rc-change="1798524307" exec-time="291" queue-time="0" op-digest="65d815f2f049f6a413ff39188a47e52d"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="1">
        <instance_attributes id="status-1">
          <nvpair id="status-1-master-postgres-db" name="master-postgres-db" value="1000"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <tickets>
      <ticket_state id="db" granted="true" owner="692666696" expires="1798524336" term="1" booth-cfg-name="booth" last-granted="1798524303"/>
    </tickets>
  </status>
</cib>
