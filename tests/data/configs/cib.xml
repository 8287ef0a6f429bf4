<cib crm_feature_set="3.19.0" validate-with="pacemaker-3.9" epoch="84" num_updates="3" admin_epoch="0" dc-uuid="12">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="options-name" name="cluster-name" value="shop"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="12" uname="web2.example.com"/>
      <node id="11" uname="web1.example.com"/>
    </nodes>
    <resources>
      <primitive id="ipmi1" class="stonith" type="fence_ipmilan">
        <instance_attributes id="ipmi1-parameters">
          <nvpair id="ipmi1-ip" name="ip" value="203.0.113.11"/>
          <nvpair id="ipmi1-password" name="password" value="not-for-reports"/>
          <nvpair id="ipmi1-hosts" name="pcmk_host_list" value="web1.example.com"/>
          <nvpair id="ipmi1-delay" name="pcmk_delay_base" value="10s"/>
        </instance_attributes>
      </primitive>
      <primitive id="ipmi2" class="stonith" type="fence_ipmilan">
        <instance_attributes id="ipmi2-parameters">
          <nvpair id="ipmi2-ip" name="ip" value="203.0.113.12"/>
          <nvpair id="ipmi2-hosts" name="pcmk_host_map" value="web2.example.com:1"/>
        </instance_attributes>
      </primitive>
      <clone id="data">
        <meta_attributes id="data-meta">
          <nvpair id="data-promotable" name="promotable" value="true"/>
          <nvpair id="data-notify" name="notify" value="true"/>
        </meta_attributes>
        <primitive id="drbd" class="ocf" provider="linbit" type="drbd">
          <operations>
            <op id="drbd-promoted" name="monitor" interval="29s" role="Promoted"/>
            <op id="drbd-unpromoted" name="monitor" interval="31s" role="Unpromoted"/>
          </operations>
        </primitive>
      </clone>
      <group id="web">
        <primitive id="files" class="ocf" provider="heartbeat" type="Filesystem">
          <instance_attributes id="files-parameters">
            <nvpair id="files-device" name="device" value="/dev/drbd/by-res/shop/0"/>
            <nvpair id="files-directory" name="directory" value="/srv/shop"/>
          </instance_attributes>
        </primitive>
        <primitive id="vip" class="ocf" provider="heartbeat" type="IPaddr2">
          <instance_attributes id="vip-parameters">
            <nvpair id="vip-ip" name="ip" value="192.0.2.10"/>
            <nvpair id="vip-nic" name="nic" value="bond0"/>
          </instance_attributes>
        </primitive>
        <primitive id="nginx" class="systemd" type="nginx"/>
      </group>
      <clone id="gateway-clone">
        <primitive id="gateway" class="ocf" provider="pacemaker" type="ping">
          <instance_attributes id="gateway-parameters">
            <nvpair id="gateway-hosts" name="host_list" value="192.0.2.1"/>
            <nvpair id="gateway-dampen" name="dampen" value="2s"/>
            <nvpair id="gateway-timeout" name="timeout" value="2"/>
          </instance_attributes>
          <operations>
            <op id="gateway-monitor" name="monitor" interval="3s" timeout="60s"/>
          </operations>
        </primitive>
      </clone>
    </resources>
    <constraints>
      <rsc_colocation id="web-with-data" rsc="web" with-rsc="data" with-rsc-role="Promoted" score="INFINITY"/>
      <rsc_order id="data-first" first="data" first-action="promote" then="web" then-action="start"/>
      <rsc_location id="home" rsc="web" node="web1.example.com" score="50"/>
      <rsc_location id="connected" rsc="data">
        <rule id="no-gateway" role="Promoted" score="-INFINITY" boolean-op="or">
          <expression id="no-ping-yet" attribute="pingd" operation="not_defined"/>
          <expression id="no-answer" attribute="pingd" operation="lt" value="1"/>
        </rule>
      </rsc_location>
    </constraints>
    <alerts>
      <alert id="mail" path="/var/lib/pacemaker/alert_smtp.sh"/>
    </alerts>
  </configuration>
  <status>
    <node_state id="11" uname="web1.example.com" in_ccm="true" crmd="online" join="member"/>
  </status>
</cib>
