<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="2" num_updates="19" admin_epoch="0" cib-last-written="Thu Dec 31 10:09:46 2026" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-have-watchdog" name="have-watchdog" value="false"/>
        <nvpair id="cib-bootstrap-options-cluster-infrastructure" name="cluster-infrastructure" value="geobooth"/>
        <nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="false"/>
        <nvpair id="cib-bootstrap-options-cluster-recheck-interval" name="cluster-recheck-interval" value="10min"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="cluster2-node1"/>
    </nodes>
    <resources>
      <primitive id="first" class="ocf" type="dummy" provider="geobooth">
        <meta_attributes id="first-meta_attributes">
          <nvpair id="first-meta_attributes-geobooth-applied" name="geobooth-applied" value="true"/>
        </meta_attributes>
        <operations>
          <op name="monitor" interval="10s" timeout="20s" id="first-monitor-interval-10s"/>
          <op name="start" interval="0s" timeout="20s" id="first-start-interval-0s"/>
          <op name="stop" timeout="2s" interval="0s" id="first-stop-interval-0s"/>
        </operations>
      </primitive>
      <primitive id="app" class="ocf" type="command" provider="geobooth">
        <instance_attributes id="app-instance_attributes">
          <nvpair id="app-instance_attributes-command" name="command" value="/bin/sleep 2000"/>
          <nvpair id="app-instance_attributes-user" name="user" value="root"/>
        </instance_attributes>
        <meta_attributes id="app-meta_attributes">
          <nvpair id="app-meta_attributes-geobooth-applied" name="geobooth-applied" value="true"/>
          <nvpair id="app-meta_attributes-migration-threshold" name="migration-threshold" value="5"/>
        </meta_attributes>
        <operations>
          <op name="monitor" interval="7s" timeout="20s" id="app-monitor-interval-7s"/>
          <op name="monitor" interval="1min" timeout="30s" id="app-monitor-interval-1min"/>
          <op name="start" interval="0s" timeout="20s" id="app-start-interval-0s"/>
          <op name="stop" timeout="5s" interval="0s" id="app-stop-interval-0s"/>
        </operations>
      </primitive>
      <primitive id="beside" class="ocf" type="Dummy" provider="pacemaker">
        <instance_attributes id="beside-instance_attributes">
          <nvpair id="beside-instance_attributes-fake" name="fake" value="010"/>
          <nvpair id="beside-instance_attributes-passwd" name="passwd" value="not a real secret"/>
        </instance_attributes>
        <meta_attributes id="beside-meta_attributes">
          <nvpair id="beside-meta_attributes-geobooth-applied" name="geobooth-applied" value="true"/>
          <nvpair id="beside-meta_attributes-geobooth-from-files" name="geobooth-from-files" value="passwd"/>
        </meta_attributes>
        <operations>
          <op name="migrate_from" interval="0s" timeout="20s" id="beside-migrate_from-interval-0s"/>
          <op name="migrate_to" interval="0s" timeout="20s" id="beside-migrate_to-interval-0s"/>
          <op name="monitor" interval="10s" timeout="20s" id="beside-monitor-interval-10s"/>
          <op name="reload" interval="0s" timeout="20s" id="beside-reload-interval-0s"/>
          <op name="reload-agent" interval="0s" timeout="20s" id="beside-reload-agent-interval-0s"/>
          <op name="start" interval="0s" timeout="20s" id="beside-start-interval-0s"/>
          <op name="stop" timeout="2s" interval="0s" id="beside-stop-interval-0s"/>
        </operations>
      </primitive>
      <clone id="copy-clone">
        <primitive id="copy" class="ocf" type="Stateful" provider="pacemaker">
          <meta_attributes id="copy-meta_attributes">
            <nvpair id="copy-meta_attributes-geobooth-applied" name="geobooth-applied" value="true"/>
          </meta_attributes>
          <operations>
            <op name="demote" interval="0s" timeout="10s" id="copy-demote-interval-0s"/>
            <op name="monitor" interval="10s" timeout="20s" role="Promoted" id="copy-monitor-interval-10s"/>
            <op name="monitor" interval="11s" timeout="20s" role="Unpromoted" id="copy-monitor-interval-11s"/>
            <op name="notify" interval="0s" timeout="5s" id="copy-notify-interval-0s"/>
            <op name="promote" interval="0s" timeout="10s" id="copy-promote-interval-0s"/>
            <op name="reload-agent" interval="0s" timeout="10s" id="copy-reload-agent-interval-0s"/>
            <op name="start" interval="0s" timeout="20s" id="copy-start-interval-0s"/>
            <op name="stop" timeout="2s" interval="0s" id="copy-stop-interval-0s"/>
          </operations>
        </primitive>
        <meta_attributes id="copy-clone-meta_attributes">
          <nvpair id="copy-clone-meta_attributes-promotable" name="promotable" value="true"/>
        </meta_attributes>
      </clone>
      <primitive id="proxy" class="ocf" type="nginx" provider="heartbeat">
        <instance_attributes id="proxy-instance_attributes">
          <nvpair id="proxy-instance_attributes-configfile" name="configfile" value="/etc/booth/nginx.conf"/>
          <nvpair id="proxy-instance_attributes-status10url" name="status10url" value="http://localhost/"/>
        </instance_attributes>
        <meta_attributes id="proxy-meta_attributes">
          <nvpair id="proxy-meta_attributes-geobooth-applied" name="geobooth-applied" value="true"/>
        </meta_attributes>
        <operations>
          <op name="monitor" interval="10s" timeout="30s" id="proxy-monitor-interval-10s"/>
          <op name="monitor" interval="30s" timeout="30s" id="proxy-monitor-interval-30s">
            <instance_attributes id="proxy-monitor-interval-30s-instance_attributes">
              <nvpair id="proxy-monitor-interval-30s-instance_attributes-OCF_CHECK_LEVEL" name="OCF_CHECK_LEVEL" value="10"/>
            </instance_attributes>
          </op>
          <op name="monitor" interval="60s" timeout="45s" id="proxy-monitor-interval-60s">
            <instance_attributes id="proxy-monitor-interval-60s-instance_attributes">
              <nvpair id="proxy-monitor-interval-60s-instance_attributes-OCF_CHECK_LEVEL" name="OCF_CHECK_LEVEL" value="20"/>
            </instance_attributes>
          </op>
          <op name="monitor" interval="61" timeout="60s" id="proxy-monitor-interval-61">
            <instance_attributes id="proxy-monitor-interval-61-instance_attributes">
              <nvpair id="proxy-monitor-interval-61-instance_attributes-OCF_CHECK_LEVEL" name="OCF_CHECK_LEVEL" value="30"/>
            </instance_attributes>
          </op>
          <op name="reload" interval="0s" timeout="40s" id="proxy-reload-interval-0s"/>
          <op name="start" interval="0s" timeout="40s" id="proxy-start-interval-0s"/>
          <op name="stop" interval="0s" timeout="60s" id="proxy-stop-interval-0s"/>
        </operations>
      </primitive>
      <primitive id="unwatched" class="ocf" type="dummy" provider="geobooth">
        <meta_attributes id="unwatched-meta_attributes">
          <nvpair id="unwatched-meta_attributes-geobooth-applied" name="geobooth-applied" value="true"/>
        </meta_attributes>
        <operations>
          <op name="start" interval="0s" timeout="20s" id="unwatched-start-interval-0s"/>
          <op name="stop" interval="0s" timeout="20s" id="unwatched-stop-interval-0s"/>
        </operations>
      </primitive>
    </resources>
    <constraints>
      <rsc_ticket loss-policy="stop" ticket="web" rsc="first" id="ticket-web-first"/>
      <rsc_ticket loss-policy="stop" ticket="web" rsc="app" id="ticket-web-app"/>
      <rsc_ticket loss-policy="stop" ticket="web" rsc="beside" id="ticket-web-beside"/>
      <rsc_ticket loss-policy="demote" rsc-role="Promoted" ticket="store" rsc="copy-clone" id="ticket-store-copy-clone-Promoted"/>
      <rsc_ticket loss-policy="stop" ticket="spare" rsc="proxy" id="ticket-spare-proxy"/>
      <rsc_ticket loss-policy="freeze" ticket="spare" rsc="unwatched" id="ticket-spare-unwatched"/>
      <rsc_order id="apply-app-after-first" first="first" first-action="start" then="app" then-action="start"/>
      <rsc_colocation id="apply-app-with-first" rsc="app" with-rsc="first" score="INFINITY"/>
      <rsc_order id="apply-beside-after-first" first="first" first-action="start" then="beside" then-action="start"/>
      <rsc_colocation id="apply-beside-with-first" rsc="beside" with-rsc="first" score="INFINITY"/>
      <rsc_order id="apply-unwatched-after-proxy" first="proxy" first-action="start" then="unwatched" then-action="start"/>
      <rsc_colocation id="apply-unwatched-with-proxy" rsc="unwatched" with-rsc="proxy" score="INFINITY"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="cluster2-node1" in_ccm="true" crmd="online" join="member" expected="member" crm-debug-origin="geobooth">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="unwatched" type="dummy" class="ocf" provider="geobooth">
            <lrm_rsc_op id="unwatched_last_0" operation_key="unwatched_monitor_0" operation="monitor" crm-debug-origin="geobooth" crm_feature_set="3.16.1" transition-key="6:2:7:00b80497cfda9396" transition-magic="0:7;6:2:7:00b80497cfda9396" exit-reason="" on_node="cluster2-node1" call-id="6" rc-code="7" op-status="0" interval="0" last-rc-change="1798711786" exec-time="69" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="copy" type="Stateful" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="copy_last_0" operation_key="copy_promote_0" operation="promote" crm-debug-origin="geobooth" crm_feature_set="3.16.1" transition-key="9:5:0:00b80497cfda9396" transition-magic="0:0;9:5:0:00b80497cfda9396" exit-reason="" on_node="cluster2-node1" call-id="9" rc-code="0" op-status="0" interval="0" last-rc-change="1798711788" exec-time="86" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="beside" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="beside_last_0" operation_key="beside_monitor_0" operation="monitor" crm-debug-origin="geobooth" crm_feature_set="3.16.1" transition-key="3:2:7:00b80497cfda9396" transition-magic="0:7;3:2:7:00b80497cfda9396" exit-reason="" on_node="cluster2-node1" call-id="3" rc-code="7" op-status="0" interval="0" last-rc-change="1798711786" exec-time="91" queue-time="0" op-digest="88e7aba91ad6076a2359ae9cd7101e3f"/>
          </lrm_resource>
          <lrm_resource id="app" type="command" class="ocf" provider="geobooth">
            <lrm_rsc_op id="app_last_0" operation_key="app_monitor_0" operation="monitor" crm-debug-origin="geobooth" crm_feature_set="3.16.1" transition-key="2:2:7:00b80497cfda9396" transition-magic="0:7;2:2:7:00b80497cfda9396" exit-reason="" on_node="cluster2-node1" call-id="2" rc-code="7" op-status="0" interval="0" last-rc-change="1798711786" exec-time="94" queue-time="0" op-digest="cd02c54450cd450b7d1a1200f5a6aa32"/>
          </lrm_resource>
          <lrm_resource id="first" type="dummy" class="ocf" provider="geobooth">
            <lrm_rsc_op id="first_last_0" operation_key="first_monitor_0" operation="monitor" crm-debug-origin="geobooth" crm_feature_set="3.16.1" transition-key="1:2:7:00b80497cfda9396" transition-magic="0:7;1:2:7:00b80497cfda9396" exit-reason="" on_node="cluster2-node1" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1798711786" exec-time="107" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="proxy" type="nginx" class="ocf" provider="heartbeat">
            <lrm_rsc_op id="proxy_last_0" operation_key="proxy_monitor_0" operation="monitor" crm-debug-origin="geobooth" crm_feature_set="3.16.1" transition-key="5:2:7:00b80497cfda9396" transition-magic="0:7;5:2:7:00b80497cfda9396" exit-reason="" on_node="cluster2-node1" call-id="5" rc-code="7" op-status="0" interval="0" last-rc-change="1798711786" exec-time="178" queue-time="0" op-digest="36725336ba40d7fb3e0f725db7c93f74"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="1">
        <instance_attributes id="status-1">
          <nvpair id="status-1-master-copy" name="master-copy" value="10"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <tickets>
      <ticket_state id="web" granted="false" owner="-1" expires="1798711805" term="1" booth-cfg-name="booth"/>
      <ticket_state id="store" granted="false" owner="-1" expires="1798711806" term="1" booth-cfg-name="booth" last-granted="1798711788"/>
      <ticket_state id="spare" granted="false" owner="0" expires="1798711761" term="0" booth-cfg-name="booth"/>
    </tickets>
  </status>
</cib>
