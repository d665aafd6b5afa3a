<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="5" num_updates="8" admin_epoch="0" cib-last-written="Sat Jan  2 01:45:23 2027" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-have-watchdog" name="have-watchdog" value="false"/>
        <nvpair id="cib-bootstrap-options-cluster-infrastructure" name="cluster-infrastructure" value="geobooth"/>
        <nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="@host@"/>
    </nodes>
    <resources>
      <primitive id="web" class="ocf" type="dummy" provider="geobooth">
        <instance_attributes id="web-instance_attributes">
          <nvpair id="web-instance_attributes-state" name="state" value="@folder@/2/web"/>
        </instance_attributes>
        <operations>
          <op name="monitor" interval="10s" timeout="20s" id="web-monitor-interval-10s"/>
          <op name="start" interval="0s" timeout="20s" id="web-start-interval-0s"/>
          <op name="stop" interval="0s" timeout="20s" id="web-stop-interval-0s"/>
        </operations>
      </primitive>
      <primitive id="slow" class="ocf" type="dummy" provider="geobooth">
        <instance_attributes id="slow-instance_attributes">
          <nvpair id="slow-instance_attributes-state" name="state" value="@folder@/2/slow"/>
        </instance_attributes>
        <operations>
          <op name="monitor" interval="10s" timeout="20s" id="slow-monitor-interval-10s"/>
          <op name="start" interval="0s" timeout="20s" id="slow-start-interval-0s"/>
          <op name="stop" interval="0s" timeout="20s" id="slow-stop-interval-0s"/>
        </operations>
      </primitive>
    </resources>
    <constraints>
      <rsc_ticket ticket="ticket-a" rsc="web" id="ticket-ticket-a-web"/>
      <rsc_ticket ticket="ticket-c" rsc="slow" id="ticket-ticket-c-slow"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="@host@" in_ccm="true" crmd="online" join="member" expected="member" crm-debug-origin="geobooth">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="web" type="dummy" class="ocf" provider="geobooth">
            <lrm_rsc_op id="web_last_0" operation_key="web_stop_0" operation="stop" crm-debug-origin="geobooth" crm_feature_set="3.16.1" transition-key="11:8:0:f18460c280ea78a8" transition-magic="0:0;11:8:0:f18460c280ea78a8" exit-reason="" on_node="@host@" call-id="11" rc-code="0" op-status="0" interval="0" last-rc-change="1798854323" exec-time="22" queue-time="0" op-digest="98b863c3fc4912fc6a65caf8001bcf00"/>
            <lrm_rsc_op id="web_monitor_10000" operation_key="web_monitor_10000" operation="monitor" crm-debug-origin="geobooth" crm_feature_set="3.16.1" transition-key="3:2:0:f18460c280ea78a8" transition-magic="0:0;3:2:0:f18460c280ea78a8" exit-reason="" on_node="@host@" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1798854323" exec-time="7" queue-time="0" op-digest="92cd9ad14e2ba502682d93f05ac7c4f9"/>
          </lrm_resource>
          <lrm_resource id="slow" type="dummy" class="ocf" provider="geobooth">
            <lrm_rsc_op id="slow_last_0" operation_key="slow_stop_0" operation="stop" crm-debug-origin="geobooth" crm_feature_set="3.16.1" transition-key="8:5:0:f18460c280ea78a8" transition-magic="0:0;8:5:0:f18460c280ea78a8" exit-reason="" on_node="@host@" call-id="8" rc-code="0" op-status="0" interval="0" last-rc-change="1798854323" exec-time="19" queue-time="0" op-digest="55b9da55d25aa56202a31e2f54888870"/>
            <lrm_rsc_op id="slow_monitor_10000" operation_key="slow_monitor_10000" operation="monitor" crm-debug-origin="geobooth" crm_feature_set="3.16.1" transition-key="7:4:0:f18460c280ea78a8" transition-magic="0:0;7:4:0:f18460c280ea78a8" exit-reason="" on_node="@host@" call-id="7" rc-code="0" op-status="0" interval="10000" last-rc-change="1798854323" exec-time="8" queue-time="0" op-digest="a4072ba78d038ea56a5377715767f2e8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <tickets>
      <ticket_state id="ticket-a" granted="false" owner="424701466" expires="1798854384" term="2" booth-cfg-name="ring" last-granted="1798854323"/>
      <ticket_state id="ticket-b" granted="true" owner="5848992" expires="1798854324" term="1" booth-cfg-name="ring" last-granted="1798854324"/>
      <ticket_state id="ticket-c" granted="false" owner="424701466" expires="1798854384" term="1" booth-cfg-name="ring"/>
      <ticket_state id="ticket-d" granted="false" owner="0" expires="1798854380" term="0" booth-cfg-name="ring"/>
    </tickets>
  </status>
</cib>
